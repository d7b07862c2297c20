package com.acme;

import dev.eventreceipts.WebhookListener;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;

/** Books the invoices that customers have paid. */
@Service
class Invoices {

    private final Books books;

    Invoices(Books books) {
        this.books = books;
    }

    record Invoice(
            String id,
            String customer,
            long amountPaid,
            @Nullable String number) {}

    @WebhookListener(id = "book-invoices", from = "stripe", type = "invoice.paid", versions = "*")
    void book(Invoice invoice) {
        books.add(invoice.id(), invoice.amountPaid()); // exactly once
    }
}
