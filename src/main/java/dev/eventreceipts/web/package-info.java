/** What all endpoints share: problem types, the error advice, strict parameters, paging, counts, links. */
@NullMarked
@ApplicationModule(allowedDependencies = "host")
package dev.eventreceipts.web;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;
