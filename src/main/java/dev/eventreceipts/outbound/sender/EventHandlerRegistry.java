package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.EventHandler;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.support.host.Host;
import io.cloudevents.CloudEvent;
import java.util.List;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;

/** The application's {@link EventHandler} beans. */
@Component
class EventHandlerRegistry implements Handler.Source {

    private final Host host;

    EventHandlerRegistry(Host host) {
        this.host = host;
    }

    @Override
    public List<Bean> handlers() {
        return host.context().getBeansOfType(EventHandler.class).entrySet().stream()
                .map(bean -> new Bean(bean.getKey(), bean.getValue()))
                .toList();
    }

    record Bean(String name, EventHandler handler) implements Handler {

        @Override
        public List<BeanMethod> methods() {
            Class<?> type = AopProxyUtils.ultimateTargetClass(handler);
            return List.of(new BeanMethod(type, ClassUtils.getMethod(type, "handle", Receipt.class, CloudEvent.class)));
        }

        @Override
        public Call prepare(List<Input> inputs) {
            Input input = inputs.getFirst();
            return () -> handler.handle(input.receipt(), CloudEventWriter.toSdkEvent(input.event()));
        }
    }
}
