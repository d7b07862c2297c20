package com.acme;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.UUID;

@Entity
class Event {

    @Id
    private UUID id;
}
