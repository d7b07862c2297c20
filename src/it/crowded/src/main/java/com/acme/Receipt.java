package com.acme;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.validation.constraints.NotBlank;
import java.util.UUID;

@Entity
public class Receipt {

    @Id
    @GeneratedValue
    private UUID id;

    @NotBlank
    public String orderId;

    public String eventId;
}
