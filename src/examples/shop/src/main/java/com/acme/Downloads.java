package com.acme;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.eventreceipts.WebhookListener;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/** Offers the files of each release on GitHub for download. */
@Service
class Downloads {

    private final JdbcTemplate jdbc;

    Downloads(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    record Published(Release release) {}

    record Release(String tagName, List<Asset> assets) {}

    record Asset(
            String name,
            @JsonProperty("browser_download_url") String url) {}

    @WebhookListener(id = "offer-downloads", from = "github", type = "com.github.release.published")
    void offer(Published event) {
        Release release = event.release();
        for (Asset asset : release.assets()) {
            jdbc.update("insert into download values (?, ?, ?)", release.tagName(), asset.name(), asset.url());
        }
    }
}
