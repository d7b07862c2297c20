package dev.eventreceipts.support.security;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.http.HttpServletRequestWrapper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;

class RequestOriginTests {

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, 192.0.2.1",
        "192.0.2.1:4711, 192.0.2.1",
        "::ffff:192.0.2.1, 192.0.2.1",
        "2001:db8:1:2::3, 2001:0db8:0001::/48",
        "[2001:db8:1:ffff::]:4711, 2001:0db8:0001::/48",
        "fe80::1%eth9, fe80:0000:0000::/48",
        "localhost, ''",
        "'', ''"
    })
    void clientIsItsNetworkWhateverAWrapperClaims(String address, String network) {
        var request = new MockHttpServletRequest();
        request.setRemoteAddr(address);
        var forged = new HttpServletRequestWrapper(request) {
            @Override
            public String getRemoteAddr() {
                return "203.0.113.9";
            }
        };

        assertThat(RequestOrigin.networkOf(forged)).isEqualTo(network);
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.2.3, 192.0.2.7",
        "100.64.0.1, 192.0.2.7",
        "fd00:0:0:0:0:0:0:1, 192.0.2.7",
        "203.0.113.9, 203.0.113.9"
    })
    void onlyAPrivatePeerCanNameItsClient(String peer, String client) {
        var request = new MockHttpServletRequest();
        request.setRemoteAddr(peer);
        request.addHeader("X-Forwarded-For", "198.51.100.1");
        request.addHeader("X-Forwarded-For", "198.51.100.2, 192.0.2.7:4711");

        assertThat(RequestOrigin.clientOf(request)).isEqualTo(client);
    }

    private static MockHttpServletRequest request(String host) {
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.setServerPort(8080);
        request.addHeader("Host", host);
        return request;
    }

    /** Sec-Fetch-Site, Origin, whether the page is of another site. */
    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "-, -, false",
                "-, http://receiver:8080, false",
                "-, http://receiver:3000, true",
                "-, http://evil.example, true",
                "-, null, true",
                "-, http://a:b, true",
                "-, http://a:99999999999, true",
                "-, http://a:{b}, true",
                "none, -, false",
                "same-origin, https://receipts.example, false",
                "same-site, https://shop.example, true",
                "cross-site, -, true"
            })
    void pagesOfOtherSitesAreRecognised(@Nullable String site, @Nullable String origin, boolean expected) {
        MockHttpServletRequest request = request("receiver:8080");
        if (site != null) {
            request.addHeader("Sec-Fetch-Site", site);
        }
        if (origin != null) {
            request.addHeader("Origin", origin);
        }
        assertThat(RequestOrigin.isOtherSite(request)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:8080, false",
        "127.0.0.1, false",
        "[::1]:8080, false",
        "receiver:8080, true",
        "203.0.113.7:8080, true",
        "[2001:db8::1], true",
        "evil.example:8080, true",
        "evil.example., true",
        "127.0.0.1.evil.example, true",
        "localhost.evil.example, true"
    })
    void hostNamesThatAnAttackerMayOwnCountAsAnotherMachine(String host, boolean expected) {
        assertThat(RequestOrigin.isOtherMachine(request(host))).isEqualTo(expected);
    }

    @Test
    void requestsFromOtherAddressesAndThroughProxiesAreOfAnotherMachine() {
        MockHttpServletRequest direct = request("localhost");
        direct.setRemoteAddr("192.0.2.1");
        assertThat(RequestOrigin.isOtherMachine(direct)).isTrue();

        direct.setLocalAddr("192.0.2.1"); // as after a forged X-Forwarded-For
        assertThat(RequestOrigin.isOtherMachine(direct)).isTrue();

        MockHttpServletRequest proxied = request("localhost");
        proxied.addHeader("X-Forwarded-For", "192.0.2.1");
        assertThat(RequestOrigin.isOtherMachine(proxied)).isTrue();
    }
}
