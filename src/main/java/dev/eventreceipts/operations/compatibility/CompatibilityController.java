package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.cloudevent.StrictJson;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.core.revision.Revision;
import dev.eventreceipts.core.revision.SubmittedContracts;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.web.BodyLimit;
import dev.eventreceipts.support.web.OperatorTextValidator;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.WebRequest;

@RestController
class CompatibilityController {

    private static final String CURL_ADVICE = "With curl, send the file with --data-binary @<file>.";

    private final ContractRegistry contracts;
    private final CompatibilityCheck check;
    private final Lock schemaLock = new ReentrantLock();
    private final Duration timeLimit = Duration.ofMinutes(1);

    CompatibilityController(ContractRegistry contracts, CompatibilityCheck check) {
        this.contracts = contracts;
        this.check = check;
    }

    /**
     * Reports what changed contracts would do to the stored events and rejections, without activating them. The body is
     * the directory of contracts as a zip file, of at most 4 MB packed, 16 MB unpacked and 2,000 entries. It may also
     * be one contract file, which is then checked with the deployed schemas. While an instance checks a zip file or a
     * contract with schemas, it answers a further one with 503 and {@code Retry-After}. One check may have 200,000
     * values in contracts, 100,000 characters of patterns with a million instructions after repeats are expanded, 2 MB
     * of Avro schemas whose records times JSON values are at most 200 million, JSON Schemas that need half of the heap,
     * and 256 KB in a line of YAML. A schema counts each time that it is used. A check may take one minute. Beyond
     * that, the answer is 413.
     *
     * @param failOnBreaking whether a breaking contract is an error (409), so that a pipeline can stop
     * @param allowRemoval the ids of the consumers whose contract file, listener or {@code deliver-to} may be deleted,
     *     separated by commas. Unknown ids are ignored, so that the same command still works after the deployment
     */
    @PostMapping("/contracts/check")
    @RequestBody(
            required = true,
            content = {
                @Content(mediaType = "application/yaml", schema = @Schema(type = "string")),
                @Content(mediaType = "application/zip", schema = @Schema(type = "string", format = "binary"))
            })
    CompatibilityReport checkContract(
            InputStream body, // not @RequestBody, so that any media type is accepted
            WebRequest request,
            CompatibilityCheck.Filter filter,
            @RequestParam(defaultValue = "false") boolean failOnBreaking,
            @RequestParam(required = false) @Nullable String allowRemoval)
            throws IOException {
        byte[] bytes = body.readAllBytes();
        ProblemType.INVALID_CONTRACT.throwIf(bytes.length == 0, "The request body is empty. " + CURL_ADVICE);
        Set<String> removable = StringUtils.commaDelimitedListToSet(allowRemoval);
        CompatibilityReport report;
        try {
            report = CompatibilityCheck.within(
                    timeLimit,
                    () -> isZip(bytes) ? checkArchive(bytes, filter, removable) : checkFile(bytes, filter, removable));
        } catch (InvalidContractException e) {
            String advice = mayHaveLostLineBreaks(request, bytes)
                    ? "The request body has no line breaks, which curl -d removes. " + CURL_ADVICE + " As it was sent: "
                    : "";
            throw new ProblemException(ProblemType.INVALID_CONTRACT, advice + e.getMessage());
        }
        if (failOnBreaking && report.verdict() == CompatibilityReport.Result.BREAKING) {
            ProblemException problem = new ProblemException(ProblemType.BREAKING_CONTRACT, report.summary());
            problem.getBody().setProperty("report", report);
            throw problem;
        }
        return report;
    }

    /** The revisions of a consumer's contract, oldest first. The last one is active. */
    @GetMapping("/consumers/{id}/revisions")
    Page<Revision> listRevisions(@PathVariable String id) {
        List<Revision> revisions = contracts.history(id).revisions();
        if (revisions.isEmpty()) {
            throw ProblemException.notFound("consumer");
        }
        return new Page<>(revisions, null);
    }

    /** A contract in braces needs no line breaks. A null byte shows that an archive has arrived intact. */
    private static boolean mayHaveLostLineBreaks(WebRequest request, byte[] body) {
        return StringUtils.startsWithIgnoreCase(
                        request.getHeader("Content-Type"), MediaType.APPLICATION_FORM_URLENCODED_VALUE)
                && body[0] != '{'
                && IntStream.range(0, body.length).noneMatch(i -> body[i] == '\n' || body[i] == 0);
    }

    /** Looks at the body's first bytes instead of its media type, because curl labels every body as a form. */
    private static boolean isZip(byte[] body) {
        return body.length >= 2 && body[0] == 'P' && body[1] == 'K';
    }

    /**
     * Runs one check with schemas at a time, because they can need more memory than is budgeted for a request. Further
     * requests are refused, because they would keep other operators' requests out while they wait.
     */
    private CompatibilityReport runAlone(Supplier<CompatibilityReport> checkWithSchemas) {
        if (!schemaLock.tryLock()) {
            throw new ProblemException(ProblemType.OVERLOADED, "Other contracts are being checked. Try again later.");
        }
        try {
            return checkWithSchemas.get();
        } catch (StackOverflowError _) { // Avro follows references by recursion, even to compare two schemas.
            throw new ProblemException(
                    ProblemType.INVALID_CONTRACT, "A schema has too long a chain of types that refer to each other.");
        } finally {
            schemaLock.unlock();
        }
    }

    private CompatibilityReport checkArchive(byte[] zip, CompatibilityCheck.Filter filter, Set<String> removable) {
        return runAlone(() -> {
            SubmittedContracts candidates = contracts.parseArchive(zip);
            candidates
                    .contracts()
                    .all()
                    .forEach(candidate -> OperatorTextValidator.checkAllTexts("The contract", candidate));
            return check.checkDirectory(candidates, filter, removable);
        });
    }

    private CompatibilityReport checkFile(byte[] file, CompatibilityCheck.Filter filter, Set<String> removable) {
        ProblemType.REQUEST_TOO_LARGE.throwIf(file.length > BodyLimit.MAX_BYTES, BodyLimit.DETAIL);
        String yaml = StrictJson.decodeUtf8(file);
        if (yaml == null) {
            throw new ProblemException(ProblemType.INVALID_CONTRACT, "Send a zip file, or one contract in UTF-8.");
        }
        Supplier<CompatibilityReport> checkOfFile = () -> {
            ConsumerContract candidate = contracts.parse(yaml);
            OperatorTextValidator.checkAllTexts("The contract", candidate);
            return check.checkFile(new Declaration(candidate, yaml, "", false), filter, removable);
        };
        return new ContractYaml("", yaml).namesSchemas() ? runAlone(checkOfFile) : checkOfFile.get();
    }
}
