package dev.eventreceipts.console;

import dev.eventreceipts.core.producer.CloudEventsProducer;
import dev.eventreceipts.core.producer.Producer;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.provider.SignatureScheme;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.inbound.delivery.WebhookPaths;
import dev.eventreceipts.operations.incident.IncidentService;
import dev.eventreceipts.operations.incident.NotificationProperties;
import dev.eventreceipts.operations.incident.RejectionGroupService;
import dev.eventreceipts.operations.search.EventTypeService;
import dev.eventreceipts.support.query.OffsetPaging;
import dev.eventreceipts.support.query.TextFilter;
import dev.eventreceipts.support.web.ProblemException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;
import org.springframework.web.util.UriComponents;

/** The page of a producer, with its URL and its event types, and the page that lists the senders of one type. */
@Controller
class ProducerPages {

    private final ProducerRegistry producers;
    private final WebhookPaths webhookPaths;
    private final StatusService statuses;
    private final EventTypeService types;
    private final IncidentService incidents;
    private final RejectionGroupService rejectionGroups;
    private final boolean consoleHasOwnUrl;

    ProducerPages(
            ProducerRegistry producers,
            WebhookPaths webhookPaths,
            StatusService statuses,
            EventTypeService types,
            IncidentService incidents,
            RejectionGroupService rejectionGroups,
            NotificationProperties notifications) {
        this.producers = producers;
        this.webhookPaths = webhookPaths;
        this.statuses = statuses;
        this.types = types;
        this.incidents = incidents;
        this.rejectionGroups = rejectionGroups;
        this.consoleHasOwnUrl = notifications.consoleUrl() != null;
    }

    /** Selects the instructions that the console shows for sending a producer's first event. */
    enum FirstEvent {
        CURL,
        CURL_WITH_TOKEN,
        SIGNED_REQUEST,
        TOPIC,
        IN_PROCESS,
        STRIPE,
        GITHUB,
        OTHER_PROVIDER
    }

    /**
     * Where a producer sends its events.
     *
     * @param name null while no producers are configured
     * @param url only its path if the host is not known; empty if the producer sends only through a broker
     * @param source a source that the producer may use
     */
    record Setup(@Nullable String name, String url, String source, FirstEvent firstEvent) {

        /** Whether the URL lacks its host, because that is unknown. */
        public boolean isPath() {
            return url.startsWith("/");
        }

        /** The URL for a command in a terminal. */
        public String urlInCommand() {
            return isPath() ? "https://$RECEIVER_HOST" + url : url;
        }

        /** Whether the URL has the console's host, although a configured producer may need another. */
        public boolean mayNeedOtherHost() {
            return name != null && !url.isEmpty() && !isPath();
        }

        /** Names the way of a producer that has no URL. */
        public String describeTransport() {
            return name + " sends through " + (isTopic() ? "Kafka" : "your application");
        }

        private boolean isTopic() {
            return firstEvent == FirstEvent.TOPIC;
        }

        public boolean needsToken() {
            return firstEvent == FirstEvent.CURL_WITH_TOKEN;
        }
    }

    /** @param name null for the event types of all producers, also of those that are no longer configured */
    @GetMapping("/console/producer")
    String producer(@RequestParam(required = false) @Nullable String name, OffsetPaging paging, Model model) {
        List<EventTypeService.EventType> all = types.findOfProducer(name);
        List<TypeSummary> shown = TypeSummary.ofLatest(all);
        model.addAttribute("name", name)
                .addAttribute("types", shown)
                .addAttribute("omittedTypes", all.size() - shown.size());
        if (name != null) {
            Producer producer = producers.find(name).orElseThrow(() -> ProblemException.notFound("producer"));
            List<RejectionCause> unhandled = rejectionGroups.findUnhandled(name);
            var page = rejectionGroups.read(unhandled, paging);
            incidents.refresh();
            model.addAttribute("setup", describe(producer))
                    .addAttribute("status", statuses.read().ofProducer(name))
                    .addAttribute(
                            "unhandledTypes",
                            unhandled.stream()
                                    .map(RejectionCause::type)
                                    .distinct()
                                    .count())
                    .addAttribute("unhandled", page.items())
                    .addAttribute("next", OverviewPage.nextPageUrl(page));
        } else if (producers.all().isEmpty()) {
            model.addAttribute("setup", describeAll().getFirst());
        }
        return "producer";
    }

    @GetMapping("/console/types")
    String type(@RequestParam String type, Model model) {
        String filter = TextFilter.escape(type);
        model.addAttribute("name", type)
                .addAttribute("typeFilter", filter)
                .addAttribute("types", TypeSummary.ofLatest(types.find(filter)));
        return "type";
    }

    List<Setup> describeAll() {
        return producers.all().isEmpty()
                ? List.of(new Setup(null, receiverUrl() + "/events", "urn:checkout:orders", FirstEvent.CURL))
                : producers.all().stream().map(this::describe).toList();
    }

    private Setup describe(Producer producer) {
        // A configured source may be a prefix or "*", so it is completed to an example that the producer can send.
        String source = producer.sources().stream()
                .findFirst()
                .orElse("*")
                .replaceFirst("^\\*$", "urn:checkout:")
                .replaceFirst("(?<=[:/#])$", "orders");
        if (!producer.hasCredentials()) {
            return new Setup(
                    producer.name(), "", source, producer.isInProcess() ? FirstEvent.IN_PROCESS : FirstEvent.TOPIC);
        }
        if (producer instanceof Provider provider) {
            return new Setup(
                    producer.name(),
                    webhookPaths.describeUrl(provider, receiverUrl()),
                    source,
                    findFirstEvent(provider));
        }
        boolean signs = !((CloudEventsProducer) producer).signingKeys().isEmpty();
        return new Setup(
                producer.name(),
                receiverUrl() + "/events",
                source,
                signs ? FirstEvent.SIGNED_REQUEST : FirstEvent.CURL_WITH_TOKEN);
    }

    /** Recognizes Stripe and GitHub by the headers in their definitions, because a producer may have any name. */
    private static FirstEvent findFirstEvent(Provider provider) {
        SignatureScheme signature = provider.definition().signature();
        if (signature != null && "Stripe-Signature".equals(signature.header())) {
            return FirstEvent.STRIPE;
        }
        boolean isGitHub = "X-GitHub-Event"
                .equalsIgnoreCase(provider.definition().typeHeader().orElse(""));
        return isGitHub ? FirstEvent.GITHUB : FirstEvent.OTHER_PROVIDER;
    }

    /**
     * Returns the receiver's URL for producers. If the console has a URL of its own, only the path is returned, because
     * producers may be unable to reach the console's host.
     */
    private String receiverUrl() {
        UriComponents url = ServletUriComponentsBuilder.fromCurrentContextPath().build();
        return consoleHasOwnUrl ? Objects.toString(url.getPath(), "") : url.toUriString();
    }
}
