package com.example.client;

import com.fasterxml.jackson.annotation.JsonProperty;

/** Like the class of a generated client, it is outside the application's packages. */
@SuppressWarnings("NullAway.Init")
public class GeneratedInvoice {

    @JsonProperty(required = true)
    public Long amount;

    public String note;
}
