package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.operations.compatibility.ContractDraft;
import dev.eventreceipts.operations.compatibility.ContractDraft.MissingField;
import dev.eventreceipts.operations.compatibility.ProposalService;
import dev.eventreceipts.operations.search.EventTypeService;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.ui.Model;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Adds two things to an incident's page: a proposed change of the contract, and a comparison of a rejected payload with
 * the last accepted one.
 */
@Component
class ContractProposal {

    private final ContractDraft draft;
    private final ProposalService proposals;
    private final CloudEventReader reader;

    ContractProposal(ContractDraft draft, ProposalService proposals, CloudEventReader reader) {
        this.draft = draft;
        this.proposals = proposals;
        this.reader = reader;
    }

    /** Proposes a change of the contract, and returns the fields that the samples lack. */
    List<MissingField> proposeChange(ConsumerContract contract, List<ValidEvent> samples, Model model) {
        ValidEvent event = samples.get(0);
        List<MissingField> missingFields = draft.findMissingFields(contract.partFor(event), samples);
        model.addAttribute("missingFields", missingFields);
        proposals.proposeChange(contract, event, missingFields).ifPresent(fix -> model.addAttribute("fix", fix));
        addDifference(contract, event, missingFields, model);
        return missingFields;
    }

    void proposeConsumer(ValidEvent event, @Nullable String producer, Model model) {
        model.addAttribute("fix", proposals.proposeConsumer(event, producer));
    }

    private void addDifference(
            ConsumerContract contract, ValidEvent event, List<MissingField> missingFields, Model model) {
        StoredReceipt accepted = draft.lastAccepted(contract, event.type()).orElse(null);
        ValidEvent earlier = accepted == null ? null : accepted.event().toValidEvent();
        JsonNode before = earlier == null ? MissingNode.getInstance() : earlier.json();
        Map<JsonPointer, String> read = fieldsByPointer(contract, event);
        if (earlier != null) {
            read.putAll(fieldsByPointer(contract, earlier));
        }
        Set<String> missingNames = new HashSet<>();
        Map<JsonPointer, String> similar = new HashMap<>();
        for (MissingField missing : missingFields) {
            String field = missing.field().name();
            missingNames.add(field);
            missing.candidates().stream().limit(1).forEach(pointer -> similar.put(pointer, field));
        }
        var lines =
                new PayloadDiff(before, event.json(), reader.schemaVersion(), read, missingNames, similar).compare();
        model.addAttribute("accepted", accepted)
                .addAttribute("difference", lines)
                .addAttribute("unfolded", PayloadDiff.countUnfolded(lines));
    }

    /** The fields that a contract reads from an event, by their pointers. */
    static Map<JsonPointer, String> fieldsByPointer(ConsumerContract contract, ValidEvent event) {
        AcceptedVersion version = contract.findVersion(event);
        Map<JsonPointer, String> fields = new LinkedHashMap<>();
        for (Field field : contract.partFor(event).reads()) {
            fields.put(version == null ? field.pointer() : EventTypeService.pointer(field, version), field.name());
        }
        return fields;
    }
}
