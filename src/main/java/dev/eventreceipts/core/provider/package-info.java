/**
 * Reads, verifies and signs the webhooks of providers such as Stripe. A provider is data, not code: a
 * {@link dev.eventreceipts.core.provider.ProviderDefinition}, whose {@link dev.eventreceipts.core.provider.Template}s
 * say where a request has each value.
 *
 * <ul>
 *   <li><b>Receiving.</b> A request is an {@link dev.eventreceipts.core.provider.IncomingWebhook}.
 *       {@link dev.eventreceipts.core.provider.SignatureVerifier} verifies its signature, and
 *       {@link dev.eventreceipts.core.provider.WebhookSplitter} then makes one delivery of each of its events.
 *   <li><b>Sending.</b> For {@code forward-to}, a {@link dev.eventreceipts.core.provider.StoredRequest} is stored with
 *       the event. {@link dev.eventreceipts.core.provider.OutgoingWebhook} signs it again, with the same definition.
 * </ul>
 *
 * <p><b>To add a provider,</b> change no production code. Add its definition to {@code providers.yaml} in this
 * package's resources, and an example to {@code src/test/resources/providers}. {@code CONTRIBUTING.md} has the steps.
 */
@NullMarked
package dev.eventreceipts.core.provider;

import org.jspecify.annotations.NullMarked;
