<?xml version="1.0" encoding="UTF-8"?>
<!-- With @Entity, the applications of other tests would find this class too. -->
<entity-mappings xmlns="https://jakarta.ee/xml/ns/persistence/orm" version="3.2">
  <entity class="dev.eventreceipts.outbound.listener.BatchIntegrationTests$Account" name="Account" access="FIELD">
    <table name="account"/>
    <attributes>
      <id name="id"/>
      <basic name="balance"/>
    </attributes>
  </entity>
</entity-mappings>
