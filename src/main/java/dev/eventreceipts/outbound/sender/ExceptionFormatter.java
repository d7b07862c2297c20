package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.attempt.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/**
 * Describes the exceptions of one handler for the team that has written it. A frame belongs to the application if its
 * package begins with the same two names as the handler's, such as {@code com.acme}.
 */
final class ExceptionFormatter {

    /** The most exceptions shown. Of a longer chain, the outermost exception and the innermost causes are shown. */
    private static final int MAX_EXCEPTIONS = 4;

    /** How many frames are shown from the location where an exception was created, even if they belong to a library. */
    private static final int TOP_FRAMES = 3;

    private static final int MAX_FRAMES = 12;

    private final Set<String> handlerClasses;
    private final Set<String> packagePrefixes;

    ExceptionFormatter(List<Handler.BeanMethod> methods) {
        this.handlerClasses = methods.stream()
                .flatMap(method -> Stream.of(method.beanClass(), method.method().getDeclaringClass()))
                .map(Class::getName)
                .collect(Collectors.toSet());
        this.packagePrefixes = methods.stream()
                .map(method -> method.beanClass().getName().replaceFirst("^((?:[^.]+\\.){0,2}).*", "$1"))
                .collect(Collectors.toSet());
    }

    /**
     * Names the cause by which failures are grouped, such as "DataIntegrityViolationException in Books.book, caused by
     * PSQLException". The text goes into notifications, so it omits the exceptions' messages, which may quote the
     * event.
     */
    String summarize(Throwable failure) {
        Throwable root = Failures.findRootCause(failure);
        String location = findLocation(root).or(() -> findLocation(failure)).orElse("");
        String cause =
                root.getClass() == failure.getClass() ? "" : ", caused by " + ClassUtils.getShortName(root.getClass());
        return ClassUtils.getShortName(failure.getClass()) + location + cause;
    }

    private Optional<String> findLocation(Throwable failure) {
        return findFramesFromHandler(failure).stream()
                .filter(this::isOfApplication)
                .findFirst()
                .map(frame -> " in %s.%s"
                        .formatted(
                                ClassUtils.getShortName(frame.getClassName()),
                                frame.getMethodName().replaceFirst("^lambda\\$(.*)\\$\\d+$", "$1")));
    }

    /**
     * Formats an exception and its causes like a stack trace, without most frames of libraries. Each gets an equal
     * share of {@link Failures#MAX_ANSWER}, so that a long message cannot displace the root cause.
     */
    String format(Throwable failure) {
        List<Throwable> chain =
                Failures.withCauses(failure).distinct().collect(Collectors.toCollection(ArrayList::new));
        int omitted = Math.max(0, chain.size() - MAX_EXCEPTIONS);
        chain.subList(1, 1 + omitted).clear();
        String gap = omitted == 0 ? "" : "\n... %s more causes".formatted(omitted);
        String separator = "\nCaused by: ";
        int share = (Failures.MAX_ANSWER - gap.length()) / chain.size() - separator.length();
        return formatOne(failure, share)
                + gap
                + chain.stream()
                        .skip(1)
                        .map(cause -> separator + formatOne(cause, share))
                        .collect(Collectors.joining());
    }

    private String formatOne(Throwable failure, int maxLength) {
        String frames = formatFrames(findFramesFromHandler(failure));
        String message = Failures.cut(failure.toString(), Math.max(maxLength / 2, maxLength - frames.length()));
        return Failures.cut(message + frames, maxLength);
    }

    private String formatFrames(List<StackTraceElement> frames) {
        List<String> lines = new ArrayList<>();
        int omitted = 0;
        for (int i = 0; i < frames.size(); i++) {
            StackTraceElement frame = frames.get(i);
            boolean isShown = (i < TOP_FRAMES || isOfApplication(frame)) && lines.size() < MAX_FRAMES;
            if (isShown && omitted > 0) {
                lines.add("\n    ... %s more".formatted(omitted));
            }
            if (isShown) {
                lines.add("\n    at " + frame);
            }
            omitted = isShown ? 0 : omitted + 1;
        }
        return String.join("", lines) + (omitted > 0 ? "\n    ... %s more".formatted(omitted) : "");
    }

    /**
     * Returns the stack frames from the top down to the handler's own method. Returns all frames if the exception was
     * created outside the handler, such as in a commit.
     */
    private List<StackTraceElement> findFramesFromHandler(Throwable failure) {
        List<StackTraceElement> frames = List.of(failure.getStackTrace());
        for (int end = frames.size(); end > 0; end--) {
            if (handlerClasses.contains(frames.get(end - 1).getClassName())) {
                return frames.subList(0, end);
            }
        }
        return frames;
    }

    private boolean isOfApplication(StackTraceElement frame) {
        String name = frame.getClassName();
        return !name.contains("$$") && packagePrefixes.stream().anyMatch(name::startsWith);
    }
}
