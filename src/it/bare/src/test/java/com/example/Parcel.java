package com.example;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.Instant;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;

/** An entity with a JSON column. It is outside the application's package, so that other tests have no entities. */
@Entity
public class Parcel {

    public record Tracking(Instant shippedAt) {}

    @Id
    public long id;

    @JdbcTypeCode(SqlTypes.JSON)
    public Tracking tracking;
}
