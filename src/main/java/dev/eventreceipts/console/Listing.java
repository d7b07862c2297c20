package dev.eventreceipts.console;

import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Paging;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.ui.Model;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The list that a page shows. With the parameter {@code export}, all its rows are sent instead of the page.
 *
 * @param columns the columns of the CSV file, as comma-separated paths into a row's JSON
 */
record Listing<T>(String columns, Function<Paging, Page<T>> pages) {

    /**
     * Finds where a spreadsheet would see a formula (CSV injection). Some spreadsheets begin a new cell after a
     * semicolon, even within quotes.
     */
    private static final Pattern FORMULA = Pattern.compile("(^|[;\t\r\n])(?=[ \"]*+[-=+@－＝＋＠])");

    /** Returns the rows of one page, and adds the links to the next page and to the exports to the model. */
    List<T> show(Paging paging, Model model) {
        Page<T> page = pages.apply(paging);
        addLinks(page.next(), !page.items().isEmpty(), model);
        return page.items();
    }

    void addLinks(@Nullable String next, boolean hasRows, Model model) {
        model.addAttribute("listing", this)
                .addAttribute("older", next == null ? null : EventPages.urlWith("cursor", next))
                .addAttribute("export", hasRows ? EventPages.urlWith("export", "") : null);
    }

    /**
     * Streams all rows as CSV or JSON Lines, one page at a time and without a transaction. Throws an exception when the
     * client disconnects.
     */
    void export(String name, boolean isCsv, JsonMapper json, HttpServletResponse response) throws IOException {
        response.setContentType(isCsv ? "text/csv;charset=UTF-8" : "application/jsonl");
        response.setHeader("Content-Disposition", "attachment; filename=" + name + (isCsv ? ".csv" : ".jsonl"));
        // The response's own writer would hide that the client has disconnected.
        Writer out = new OutputStreamWriter(response.getOutputStream(), StandardCharsets.UTF_8);
        out.write(isCsv ? columns + "\n" : "");
        String cursor = null;
        String lineEnd = "";
        do {
            Page<T> page = pages.apply(new Paging(Paging.MAX_LIMIT, cursor));
            for (T row : page.items()) {
                out.write(isCsv ? toCsv(json.valueToTree(row)) + "\n" : lineEnd + json.writeValueAsString(row));
                lineEnd = isCsv ? "" : "\n";
            }
            cursor = page.next();
            if (page.items().isEmpty() && cursor != null) {
                // Only a failed write shows that the client has disconnected, so an empty page writes whitespace, which
                // CSV and JSON parsers ignore.
                out.write(isCsv ? "\n" : " ");
            }
            out.flush();
        } while (cursor != null);
        out.append(lineEnd).flush();
    }

    private String toCsv(JsonNode row) {
        return Stream.of(columns.split(","))
                .map(column -> row.at("/" + column))
                .map(value -> value.isString() ? value.stringValue() : value.isNull() ? "" : value.toString())
                .map(text -> '"' + FORMULA.matcher(text).replaceAll("$1'").replace("\"", "\"\"") + '"')
                .collect(Collectors.joining(","));
    }
}
