package dev.eventreceipts.console;

import dev.eventreceipts.support.security.SecurityProperties;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;

/** Offers the configured login methods. Spring Security processes the login itself. */
@Controller
class LoginPage {

    private final SecurityProperties security;

    LoginPage(SecurityProperties security) {
        this.security = security;
    }

    @GetMapping("/console/login")
    String show(Model model) {
        boolean hasSingleSignOn = security.oidc() != null;
        model.addAttribute("hasSingleSignOn", hasSingleSignOn)
                .addAttribute("hasOperators", security.hasOperators())
                .addAttribute(
                        "hasPasswords",
                        !hasSingleSignOn || !security.operators().isEmpty());
        return security.authorities().isSet() ? "redirect:/console" : "login";
    }
}
