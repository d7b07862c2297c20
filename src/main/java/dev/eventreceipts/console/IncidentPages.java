package dev.eventreceipts.console;

import dev.eventreceipts.cloudevent.CloudEventReader;
import dev.eventreceipts.cloudevent.KnownVersions;
import dev.eventreceipts.cloudevent.ReadResult;
import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.cloudevent.ValidEvent;
import dev.eventreceipts.cloudevent.Violation;
import dev.eventreceipts.compatibility.Advice;
import dev.eventreceipts.compatibility.CompatibilityCheck;
import dev.eventreceipts.compatibility.CompatibilityReport;
import dev.eventreceipts.compatibility.ContractDraft;
import dev.eventreceipts.compatibility.ContractDraft.Question;
import dev.eventreceipts.compatibility.ContractEditor;
import dev.eventreceipts.contract.AcceptedVersion;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.contract.Field;
import dev.eventreceipts.contract.Revision;
import dev.eventreceipts.job.Job;
import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.ledger.RejectionCause;
import dev.eventreceipts.ledger.Rejections;
import dev.eventreceipts.ledger.Resolution;
import dev.eventreceipts.ledger.StoredReceipt;
import dev.eventreceipts.query.EventTypes;
import dev.eventreceipts.query.Incidents;
import dev.eventreceipts.query.Incidents.Incident;
import dev.eventreceipts.query.RejectionFilter;
import dev.eventreceipts.replay.Dismissals;
import dev.eventreceipts.replay.ReplayJobs;
import dev.eventreceipts.replay.Selection;
import dev.eventreceipts.security.Operators;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import dev.eventreceipts.web.Search;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.util.UriComponentsBuilder;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** One incident: what changed, the contract that would accept it, and the replay of what was refused. */
@Controller
@RequestMapping("/console/incident")
class IncidentPages {

    private static final Paging NEWEST = Paging.first(10);
    private static final int MAX_PREVIEW = 1000;
    private static final int SMALL_SAMPLE = 50_000;

    /** How many events show which components of a proposed record are always there. */
    private static final int SAMPLES_FOR_RECORD = 50;

    private final Incidents incidents;
    private final Rejections rejections;
    private final ContractRegistry contracts;
    private final ContractDraft draft;
    private final Advice advice;
    private final ContractEditor editor;
    private final CompatibilityCheck check;
    private final ReplayJobs replays;
    private final Dismissals dismissals;
    private final Texts texts;
    private final CloudEventReader reader;
    private final RejectionDiagnosis diagnosis;

    IncidentPages(
            Incidents incidents,
            Rejections rejections,
            ContractRegistry contracts,
            ContractDraft draft,
            Advice advice,
            ContractEditor editor,
            CompatibilityCheck check,
            ReplayJobs replays,
            Dismissals dismissals,
            Texts texts,
            CloudEventReader reader,
            RejectionDiagnosis diagnosis) {
        this.incidents = incidents;
        this.rejections = rejections;
        this.contracts = contracts;
        this.draft = draft;
        this.advice = advice;
        this.editor = editor;
        this.check = check;
        this.dismissals = dismissals;
        this.replays = replays;
        this.texts = texts;
        this.reader = reader;
        this.diagnosis = diagnosis;
    }

    /** What the rejections of an incident have in common. */
    record Cause(String reason, String consumer, String type, String schemaVersion, String producer) {

        /** In a filter, null matches any value. So an attribute that the incident lacks becomes an empty text. */
        Cause {
            consumer = Objects.toString(consumer, "");
            type = Objects.toString(type, "");
            schemaVersion = Objects.toString(schemaVersion, "");
            producer = Objects.toString(producer, "");
        }

        RejectionFilter filter() {
            return RejectionFilter.byCause(reason, consumer, producer, type, schemaVersion);
        }

        /** The address of the page, relative to the context path. */
        public String address(String path) {
            String query = "?reason={reason}&consumer={consumer}&type={type}&schemaVersion={version}&producer={name}";
            return UriComponentsBuilder.fromUriString("/console/incident" + path + query)
                    .build(reason, consumer, type, schemaVersion, producer)
                    .toString();
        }
    }

    /** @param parameters {@code at.<field>} or {@code or.<field>}: where a field is now, as the operator says */
    @GetMapping
    String incident(Cause cause, @RequestParam Map<String, String> parameters, Model model) {
        return show(cause, parameters, null, model);
    }

    /** The same page, with the result of trying a contract on the events that are kept. */
    @PostMapping("/check")
    String check(Cause cause, @RequestParam String yaml, Model model) {
        try {
            ConsumerContract candidate = editor.parse(yaml);
            var report = check.check(candidate, new CompatibilityCheck.Filter(null, cause.type, null, null, null));
            model.addAttribute("now", preview(candidate, cause)).addAttribute("report", report);
        } catch (ProblemException e) {
            model.addAttribute("mistake", e.getBody().getDetail());
        }
        return show(cause, Map.of(), yaml, model);
    }

    /** @param anyway whether to apply a contract that accepts none of the refused events */
    @PostMapping("/apply")
    String apply(
            Cause cause,
            @RequestParam String yaml,
            @RequestParam String why,
            @RequestParam String basedOn,
            boolean anyway,
            Model model) {
        try {
            Revision applied = editor.findApplied(yaml).orElse(null);
            if (applied == null && (anyway || acceptsAny(editor.parse(yaml), cause))) {
                editor.apply(yaml, ContractEditor.unchangedSince(basedOn), Operators.actingAs(null), why);
                return "redirect:" + cause.address("");
            }
            model.addAttribute("applied", applied).addAttribute("doubtful", applied == null ? yaml : null);
        } catch (ProblemException e) {
            model.addAttribute("notApplied", e.getBody().getDetail());
        }
        return show(cause, Map.of(), yaml, model.addAttribute("typedReason", why));
    }

    private boolean acceptsAny(ConsumerContract contract, Cause cause) {
        return preview(contract, cause).newlyAccepted().count() > 0;
    }

    @PostMapping("/replay")
    String replay(Cause cause) {
        replays.start(Selection.ofRejections(cause.filter()), ReplayJobs.DEFAULT_RATE, Operators.actingAs(null), null);
        return "redirect:" + cause.address("");
    }

    /** Pauses, continues or stops the replay. */
    @PostMapping("/replay/{state}")
    String changeReplay(Cause cause, @PathVariable Job.State state, @RequestParam UUID replay) {
        replays.changeState(replay, state, Operators.actingAs(null), null);
        return "redirect:" + cause.address("");
    }

    @PostMapping("/dismiss")
    String dismiss(Cause cause, @RequestParam String why) {
        Job job = dismissals.dismissAll(cause.filter(), Operators.actingAs(null), why);
        return "redirect:" + cause.address("") + (job.hasEnded() ? "" : "&dismissing=true");
    }

    /**
     * Puts the version of the contract in force that was there before the last change, unless it has changed since the
     * page was shown.
     */
    @PostMapping("/undo")
    String undo(Cause cause, @RequestParam String shown) {
        contract(cause)
                .ifPresent(contract -> editor.undo(
                        contract.id(),
                        ContractEditor.unchangedSince(shown),
                        Operators.actingAs(null),
                        "undo the last change"));
        return "redirect:" + cause.address("");
    }

    private String show(Cause cause, Map<String, String> parameters, @Nullable String yaml, Model model) {
        Optional<Incident> open = find(cause, Resolution.OPEN);
        Incident incident = open.or(() -> find(cause, Resolution.RESOLVED, Resolution.DISMISSED))
                .orElseThrow(() ->
                        new ProblemException(ProblemType.NOT_FOUND, "There is no such incident, or it is long over."));
        model.addAttribute("cause", cause)
                .addAttribute("incident", incident)
                .addAttribute("byProducer", incident.fixedBy().equals("producer"))
                .addAttribute("shown", contract(cause).map(contracts::revision).orElse("none"))
                .addAttribute("isFixed", false);
        contract(cause)
                .flatMap(contract -> ListenerView.find(contract, contracts))
                .ifPresent(listener -> model.addAttribute("listener", listener));
        contract(cause)
                .flatMap(contract -> contracts.history(contract.id()).findChange())
                .ifPresent(change -> model.addAttribute("change", change));
        replays.findLatest().stream()
                .filter(replay -> cause.filter().equals(replay.selection().rejections()))
                .findFirst()
                .ifPresent(replay -> model.addAttribute("replay", replay));
        var newest = searchOpen(cause).read(NEWEST);
        model.addAttribute("isOpen", !newest.items().isEmpty()); // A replay may just have closed the last one.
        if (!newest.items().isEmpty()) {
            addEvents(cause, newest.items(), parameters, yaml, model);
        }
        return "incident";
    }

    /** What a replay of the incident would do with a contract. */
    private CompatibilityReport preview(ConsumerContract contract, Cause cause) {
        return check.check(contract, oldest(cause));
    }

    private Stream<Rejection> oldest(Cause cause) {
        return searchOpen(cause).oldestFirst().stream().limit(MAX_PREVIEW);
    }

    private Search<Rejection> searchOpen(Cause cause) {
        return rejections.search().where(cause.filter().openRejections()).fetching("input");
    }

    private Optional<Incident> find(Cause cause, Resolution... resolutions) {
        return incidents.find(
                new RejectionCause(cause.reason, cause.consumer, cause.producer, cause.schemaVersion, cause.type),
                resolutions);
    }

    /** The contract that refuses the events, or another one that takes their type from their producer. */
    private Optional<ConsumerContract> contract(Cause cause) {
        return contracts.current().all().stream()
                .filter(each -> cause.consumer.isEmpty()
                        ? !cause.type.isEmpty() && each.takes(cause.type, cause.producer)
                        : each.id().equals(cause.consumer))
                .findFirst();
    }

    private void addEvents(
            Cause cause, List<Rejection> newest, Map<String, String> parameters, @Nullable String yaml, Model model) {
        model.addAttribute("newest", newest.get(0)).addAttribute("why", texts.firstViolation(newest.get(0)));
        model.addAttribute(
                "isBatch", reader.splitBatch(newest.get(0).delivery()).size() > 1);
        List<ValidEvent> samples =
                readSamples(cause, newest.get(0), newest.stream().skip(1));
        ConsumerContract contract = contract(cause).orElse(null);
        boolean isConflict = cause.reason.equals(Reason.IDENTITY_CONFLICT.code());
        if (newest.stream().anyMatch(diagnosis::isFixed)) {
            model.addAttribute("isFixed", true).addAttribute("forecast", diagnosis.forecast(oldest(cause)));
            if (contract != null && !samples.isEmpty() && !isConflict) {
                model.addAttribute("mayUndo", model.containsAttribute("change"));
            }
            return;
        }
        if (samples.isEmpty() || isConflict) {
            return;
        }
        if (contract == null) {
            model.addAttribute(
                    "yaml", yaml == null ? draft.create(samples, newest.get(0).producer()) : yaml);
            var older = searchOpen(cause).stream().skip(1).limit(SAMPLES_FOR_RECORD - 1);
            advice.proposeListener(
                            readSamples(cause, newest.get(0), older),
                            newest.get(0).producer())
                    .ifPresent(source -> model.addAttribute("newListener", source));
            return;
        }
        CompatibilityReport now = check.check(contract, newest.stream());
        ValidEvent event = samples.get(0);
        Map<String, JsonPointer> places = new LinkedHashMap<>();
        parameters.forEach((name, value) -> {
            if (name.matches("(at|or)\\..+") && value.matches("/.*[^/]")) {
                places.put(name.substring(3), JsonPointer.compile(value));
            }
        });
        List<Question> questions = draft.questions(contract, samples);
        Violation why = now.stillRefused().samples().stream()
                .flatMap(sample -> Stream.ofNullable(sample.violations()))
                .findFirst()
                .map(violations -> violations.get(0))
                .orElse(texts.firstViolation(newest.get(0)));
        boolean byProducer = List.of(Reason.MISSING_DATA_FIELD, Reason.INVALID_DATA_FIELD, Reason.MISSING_KEY)
                        .contains(why.kind())
                && !incidents.isProvider(cause.producer)
                && questions.stream().allMatch(question -> question.candidates().isEmpty());
        model.addAttribute("why", why)
                .addAttribute("byProducer", byProducer)
                .addAttribute("questions", questions)
                .addAttribute("places", places)
                .addAttribute("inForce", contracts.text(contract))
                .addAttribute("yaml", yaml == null ? draft.extend(contract, event, questions, places) : yaml);
        if (contracts.findListener(contract.id()).isPresent()) {
            model.addAttribute("proposal", advice.proposeAnnotations(contract, event, questions, places));
        }
        addDifference(contract, event, questions, model);
    }

    /** A parsed event takes many times its size in memory, so only the newest may be large. */
    private List<ValidEvent> readSamples(Cause cause, Rejection newest, Stream<Rejection> older) {
        return Stream.concat(Stream.of(newest), older.filter(rejection -> rejection.length() <= SMALL_SAMPLE))
                .map(rejection -> rejection.read(reader, new KnownVersions() {}))
                .flatMap(result -> result.events().stream().map(ReadResult.Item::event))
                .filter(event -> event.type().equals(cause.type))
                .toList();
    }

    private void addDifference(ConsumerContract contract, ValidEvent event, List<Question> questions, Model model) {
        StoredReceipt accepted = draft.lastAccepted(contract, event.type()).orElse(null);
        ValidEvent earlier = accepted == null ? null : accepted.event().toCloudEvent();
        JsonNode before = earlier == null ? MissingNode.getInstance() : earlier.json();
        AcceptedVersion version = earlier == null ? null : contract.findVersion(earlier);
        Map<JsonPointer, String> similar = new HashMap<>();
        questions.forEach(question -> question.candidates().stream()
                .limit(1)
                .forEach(place -> similar.put(place, question.field().name())));
        Map<JsonPointer, String> readNow = read(contract, contract.findVersion(event));
        readNow.keySet().removeIf(place -> event.json().at(place).isMissingNode());
        var lines = new PayloadDiff(reader.schemaVersion())
                .compare(before, event.json(), read(contract, version), readNow, similar);
        model.addAttribute("accepted", accepted).addAttribute("difference", lines);
    }

    /** The fields that a contract reads from a version, by their place. */
    static Map<JsonPointer, String> read(ConsumerContract contract, @Nullable AcceptedVersion version) {
        Map<JsonPointer, String> fields = new HashMap<>();
        for (Field field : contract.reads()) {
            fields.put(version == null ? field.pointer() : EventTypes.pointer(field, version), field.name());
        }
        return fields;
    }
}
