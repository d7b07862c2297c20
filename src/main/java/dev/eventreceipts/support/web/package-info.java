/** What all endpoints share: problem types, error responses, parameter validation, limits and links. */
@NullMarked
package dev.eventreceipts.support.web;

import org.jspecify.annotations.NullMarked;
