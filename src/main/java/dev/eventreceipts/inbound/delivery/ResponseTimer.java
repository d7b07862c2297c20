package dev.eventreceipts.inbound.delivery;

import io.micrometer.core.instrument.Meter.MeterProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Measures HTTP deliveries in {@code event_receipts.responses}, by {@code producer} and {@code status}. As an
 * interceptor, it also sees the status of a response that an exception handler has written.
 */
@Component
class ResponseTimer implements HandlerInterceptor, WebMvcConfigurer {

    /** The histogram's buckets. Slack and Zoom wait three seconds for the response, and GitHub waits ten. */
    private static final Duration[] BUCKETS = LongStream.of(10, 25, 100, 250, 1_000, 3_000, 10_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    private static final String SAMPLE = ResponseTimer.class.getName() + ".sample";

    private final MeterRegistry registry;
    private final MeterProvider<Timer> responses;

    ResponseTimer(MeterRegistry registry) {
        this.registry = registry;
        this.responses = Timer.builder("event_receipts.responses")
                .description("Time to read, record and answer a delivery over HTTP")
                .serviceLevelObjectives(BUCKETS)
                .withRegistry(registry);
    }

    @Override
    public void addInterceptors(InterceptorRegistry interceptors) {
        interceptors
                .addInterceptor(this)
                .addPathPatterns("/events", "/webhooks/**")
                .includeHttpMethods(HttpMethod.POST);
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        request.setAttribute(SAMPLE, Timer.start(registry));
        return true;
    }

    /** @param failure an exception that nothing has handled, and that the web server will answer with 500 */
    @Override
    public void afterCompletion(
            HttpServletRequest request, HttpServletResponse response, Object handler, @Nullable Exception failure) {
        if (request.getAttribute(SAMPLE) instanceof Timer.Sample sample) {
            String status = String.valueOf(failure == null ? response.getStatus() : 500);
            sample.stop(responses.withTags("producer", DeliveryMetrics.producerOf(request), "status", status));
        }
    }
}
