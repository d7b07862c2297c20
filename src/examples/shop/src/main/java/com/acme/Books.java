package com.acme;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Repository;

/** The shop's accounts. */
@Repository
class Books {

    private final JdbcTemplate jdbc;

    Books(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    void add(String invoice, long cents) {
        jdbc.update("insert into booking values (?, ?)", invoice, cents);
    }
}
