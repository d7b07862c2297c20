package dev.eventreceipts.contract;

/** What a contract file may name outside its directory. */
record References(TargetNames targets, ProducerNames producers) {

    /** @throws InvalidContractException if the contract names an unknown target or producer */
    void check(ConsumerContract contract, ContractYaml yaml) {
        if (contract.deliverTo() != null && !targets.names().contains(contract.deliverTo())) {
            String rule = "must be the name of a target in event-receipts.targets, or of an EventHandler bean: ";
            throw yaml.invalid("/deliver-to", rule + targets.names());
        }
        for (int i = 0; i < contract.from().size(); i++) {
            String name = contract.from().get(i);
            if (!producers.names().contains(name)) {
                String rule =
                        "must be the name of a producer. Configure event-receipts.producers.%s, or name one of %s";
                throw yaml.invalid("/from/" + i, rule.formatted(name, producers.names()));
            }
        }
    }
}
