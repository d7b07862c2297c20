/**
 * Who may send events. A {@link dev.eventreceipts.core.producer.Producer} is either a provider, which sends webhooks in
 * its own format, or a producer of CloudEvents. Other packages look producers up in
 * {@link dev.eventreceipts.core.producer.ProducerRegistry}. The credentials of a request are checked in
 * {@code inbound.delivery}.
 */
@NullMarked
package dev.eventreceipts.core.producer;

import org.jspecify.annotations.NullMarked;
