package dev.eventreceipts.support.security;

import dev.eventreceipts.fixtures.Browsers;
import java.io.IOException;
import org.htmlunit.Page;
import org.htmlunit.WebClient;
import org.htmlunit.html.HtmlElement;
import org.htmlunit.html.HtmlForm;
import org.htmlunit.html.HtmlPage;

/** A browser without scripts. */
final class Browser implements AutoCloseable {

    private final WebClient client = Browsers.withoutScripts();

    Browser() {
        client.getOptions().setThrowExceptionOnFailingStatusCode(false);
        client.getOptions().setPrintContentOnFailingStatusCode(false);
    }

    HtmlPage open(String url) throws IOException {
        return client.getPage(url);
    }

    int status(String url) throws IOException {
        return client.<Page>getPage(url).getWebResponse().getStatusCode();
    }

    /** Opens a page, and fills in the form for the login that comes instead. */
    <P extends Page> P logIn(String url, String name) throws IOException {
        HtmlForm form = open(url).getForms().get(0);
        form.getInputByName("username").setValue(name);
        form.getInputByName("password").setValue(name + "-password");
        return form.getElementsByTagName("button").get(0).click();
    }

    static HtmlPage click(HtmlPage page, String label) throws IOException {
        return page.<HtmlElement>getFirstByXPath("(//a | //button)[contains(., '" + label + "')]")
                .click();
    }

    String cookie(String name) {
        return name + "=" + client.getCookieManager().getCookie(name).getValue();
    }

    @Override
    public void close() {
        client.close();
    }
}
