<?xml version="1.0" encoding="UTF-8"?>
<!-- The receiver's persistence unit does not know this entity, and would fail to start if it read this file. -->
<entity-mappings xmlns="https://jakarta.ee/xml/ns/persistence/orm" version="3.2">
  <named-query name="Receipt.findByOrder">
    <query>select r from Receipt r where r.orderId = :orderId</query>
  </named-query>
</entity-mappings>
