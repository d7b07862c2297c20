package dev.eventreceipts;

import dev.eventreceipts.autoconfigure.ReceiverContext;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.ContextAnnotationAutowireCandidateResolver;

/** Lets {@code @Autowired} find the beans of the receiver's own application context, before those of its host. */
public final class ReceiverBeans implements ApplicationListener<ApplicationReadyEvent> {

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        var host = (DefaultListableBeanFactory) event.getApplicationContext().getBeanFactory();
        var receiver = host.getBean(ReceiverContext.class).context();
        host.setAutowireCandidateResolver(new ContextAnnotationAutowireCandidateResolver() {
            @Override
            public Object getSuggestedValue(DependencyDescriptor wanted) {
                return wanted.getMember().getDeclaringClass().getName().contains("Tests")
                                && wanted.getAnnotation(Autowired.class) != null
                        ? receiver.getBean(wanted.getDependencyType())
                        : super.getSuggestedValue(wanted);
            }
        });
    }
}
