package com.acme

import com.fasterxml.jackson.annotation.JsonProperty
import dev.eventreceipts.At
import dev.eventreceipts.WebhookListener
import dev.eventreceipts.test.DeliveryResult
import dev.eventreceipts.test.WebhookTester
import jakarta.validation.constraints.Positive
import java.time.Instant
import java.util.UUID
import java.util.concurrent.CopyOnWriteArrayList
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.CsvSource
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.SpringBootConfiguration
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.boot.test.context.runner.WebApplicationContextRunner
import org.springframework.context.annotation.Import
import org.springframework.transaction.annotation.Transactional

enum class Status {
    PAID,
    @JsonProperty("void") CANCELLED,
}

data class Line(val amount: Long, val quantity: Int?) {
    init {
        require(amount >= 0) { "amount must not be negative" }
    }
}

data class Page<T>(val data: List<T>)

@JvmInline value class Id(val text: String)

data class Account(val id: Id)

data class Invoice(
    @param:Positive val amountPaid: Long,
    val number: String?,
    val status: Status,
    val lines: Page<Line>,
    val notes: List<String?>,
    val tags: List<String>?,
    val metadata: Map<String, List<Status?>?>?, // Jackson applies the outer items' nullability to all levels.
    @JsonProperty("customer") val payer: String,
    @get:JsonProperty("due_date") val due: Instant?,
    @At("/livemode") val isLive: Boolean,
    val account: Account,
    val currency: String = "usd",
)

@Transactional
open class Books {
    open val invoices: MutableList<Invoice> = CopyOnWriteArrayList()

    @WebhookListener(id = "book", from = ["stripe"], type = ["invoice.paid"], versions = ["*"])
    open fun book(invoice: Invoice) {
        invoices.add(invoice)
    }
}

@Transactional
open class WithFinalMethod {
    @WebhookListener(id = "a", type = ["a"]) fun listen() {}
}

class WithSuspendingMethod {
    @WebhookListener(id = "a", type = ["a"]) suspend fun listen() {}
}

class WithSealedClass {
    sealed class Payment(val id: String)

    data class Event(val payment: Payment)

    @WebhookListener(id = "a", type = ["a"]) fun listen(event: Event) {}
}

@SpringBootConfiguration(proxyBeanMethods = false) @EnableAutoConfiguration class Application

@SpringBootTest("event-receipts.producers.stripe.secrets=\${STRIPE_WEBHOOK_SECRET}")
@Import(Books::class)
class KotlinListenerTests(@Autowired val webhooks: WebhookTester, @Autowired val books: Books) {

    private val invoice = """
        {"amount_paid": 1200, "status": "void", "lines": {"data": [{"amount": 1200, "quantity": null}]},
         "notes": ["a", null], "tags": ["b"], "metadata": {"was": ["paid", null]}, "customer": "cus_1",
         "due_date": 1, "account": {"id": "acct_1"}}"""

    @Test
    fun dataClassIsTheRecord() {
        send(invoice).assertThat().isDeliveredTo("book")

        assertThat(books.invoices).containsExactly(
            Invoice(
                amountPaid = 1200,
                number = null,
                status = Status.CANCELLED,
                lines = Page(listOf(Line(1200, null))),
                notes = listOf("a", null),
                tags = listOf("b"),
                metadata = mapOf("was" to listOf(Status.PAID, null)),
                payer = "cus_1",
                due = Instant.ofEpochSecond(1),
                isLive = true,
                account = Account(Id("acct_1")),
                currency = "usd",
            )
        )
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = [
        """ "cus_1"        | null         | /data/object/customer""",
        """ ["b"]          | [null]       | /data/object/tags/0""",
        """ "void"         | "open"       | /data/object/status""",
        """ "amount": 1200 | "amount": -1 | amount must not be negative""",
        """ "amount_paid"  | "other"      | /data/object/amount_paid""",
        """ "amount":      | "other":     | /data/object/lines/data/0/amount""",
        """ 1200, "status" | 0, "status"  | violates @Positive""",
    ])
    fun eventThatDoesNotFitIsRejected(right: String, wrong: String, reason: String) {
        send(invoice.replace(right, wrong)).assertThat().isRejectedBy("book", reason)
    }

    @ParameterizedTest
    @CsvSource(
        "com.acme.WithFinalMethod,      declare it open",
        "com.acme.WithSuspendingMethod, Remove suspend",
        "com.acme.WithSealedClass,      Jackson cannot create",
    )
    fun misconfiguredListenerFailsStartup(bean: Class<*>, fix: String) {
        WebApplicationContextRunner()
            .withUserConfiguration(Application::class.java, bean)
            .withPropertyValues("event-receipts.database.allow-in-memory=true")
            .run { assertThat(it.startupFailure).hasStackTraceContaining(fix) }
    }

    private fun send(invoice: String): DeliveryResult =
        webhooks.send("stripe", """
            {"id": "${UUID.randomUUID()}", "type": "invoice.paid", "api_version": "2025-09-30.clover",
             "livemode": true, "data": {"object": $invoice}}""")
}
