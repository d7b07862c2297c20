package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.cloudevent.StrictJson;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.Revision;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.web.OperatorTextValidator;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class CompatibilityController {

    private final ContractRegistry contracts;
    private final CompatibilityCheck check;

    CompatibilityController(ContractRegistry contracts, CompatibilityCheck check) {
        this.contracts = contracts;
        this.check = check;
    }

    /**
     * Reports what a contract would change for the stored events and rejections, without activating it. The body is the
     * text of a contract file.
     *
     * @param failOnBreaking whether a breaking contract is an error (409), so that a pipeline can stop
     */
    @PostMapping("/contracts/check")
    @RequestBody(required = true, content = @Content(mediaType = "application/yaml", schema = @Schema(type = "string")))
    CompatibilityReport checkContract(
            InputStream body, // not @RequestBody, so that any media type is accepted
            CompatibilityCheck.Filter filter,
            @RequestParam(defaultValue = "false") boolean failOnBreaking)
            throws IOException {
        CompatibilityReport report = check.check(parse(readContract(body)), filter);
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

    private ConsumerContract parse(String yaml) {
        try {
            ConsumerContract contract = contracts.parse(yaml);
            OperatorTextValidator.checkAllTexts("The contract", contract);
            return contract;
        } catch (InvalidContractException e) {
            throw new ProblemException(ProblemType.INVALID_CONTRACT, String.valueOf(e.getMessage()));
        }
    }

    private static String readContract(InputStream body) throws IOException {
        String yaml = StrictJson.decodeUtf8(body.readAllBytes());
        if (yaml == null) {
            throw new ProblemException(ProblemType.INVALID_CONTRACT, "Send the contract in UTF-8.");
        }
        return yaml;
    }
}
