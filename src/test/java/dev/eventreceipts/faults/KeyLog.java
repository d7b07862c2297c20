package dev.eventreceipts.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What one consumer has got of one key, and whether its order allows that. */
final class KeyLog {

    /**
     * An event, whose id says all this.
     *
     * @param place in the order in which the events of its key are sent
     * @param second of its time; no two events of a key have the same
     */
    record Event(String key, int batch, int place, int second) {

        static Event parse(String id) {
            String[] parts = id.split(":", -1);
            return new Event(
                    parts[0], Integer.parseInt(parts[1]), Integer.parseInt(parts[2]), Integer.parseInt(parts[3]));
        }

        String id() {
            return "%s:%d:%d:%d".formatted(key, batch, place, second);
        }
    }

    /** How the receiver says that the message of an event has ended. */
    record Message(String state, int attempts) {}

    enum Violation {
        TWO_AT_ONCE,
        OUT_OF_ORDER,
        WRONG_OVERTAKEN_FLAG,
        LOST
    }

    private final List<Event> calls = new ArrayList<>();
    private final List<Boolean> overtakenFlags = new ArrayList<>();
    private int underWay;
    private boolean hadTwoAtOnce;

    /** Returns whether this is the first call with the event. */
    synchronized boolean begin(Event event, boolean isOvertaken) {
        boolean isFirst = !calls.contains(event);
        calls.add(event);
        overtakenFlags.add(isOvertaken);
        hadTwoAtOnce |= underWay > 0;
        underWay++;
        return isFirst;
    }

    synchronized void end() {
        underWay--;
    }

    /** The last call with an event is the one that was confirmed. Earlier ones have failed, or lost their result. */
    synchronized Set<Violation> findViolations(String mode, Map<Event, Message> messages) {
        Set<Violation> found = new TreeSet<>();
        if (hadTwoAtOnce) {
            found.add(Violation.TWO_AT_ONCE);
        }
        int confirmed = 0;
        int newest = -1;
        for (int i = 0; i < calls.size(); i++) {
            Event event = calls.get(i);
            boolean isLate = !mode.equals("strict") && event.second < newest;
            boolean isInTurn = mode.equals("strict") ? event.place == confirmed : !skipsAnOlderEvent(i, messages);
            if (!isInTurn || (isLate && mode.equals("latest"))) {
                found.add(Violation.OUT_OF_ORDER);
            }
            if (overtakenFlags.get(i) != isLate) {
                found.add(Violation.WRONG_OVERTAKEN_FLAG);
            }
            if (calls.lastIndexOf(event) == i && messages.get(event).state.equals("confirmed")) {
                confirmed++;
                newest = Math.max(newest, event.second);
            }
        }
        for (var entry : messages.entrySet()) {
            boolean isAccountedFor = switch (entry.getValue().state) {
                case "confirmed" -> calls.contains(entry.getKey());
                case "superseded" -> mode.equals("latest") && entry.getKey().second < newest;
                default -> false;
            };
            if (!isAccountedFor) {
                found.add(Violation.LOST);
            }
        }
        return found;
    }

    /** An older event that had arrived by then may come later only if it has failed, and so has stepped aside. */
    private boolean skipsAnOlderEvent(int call, Map<Event, Message> messages) {
        Event event = calls.get(call);
        return calls.subList(call, calls.size()).stream()
                .anyMatch(later ->
                        later.batch <= event.batch && later.second < event.second && messages.get(later).attempts == 1);
    }

    @Override
    public synchronized String toString() {
        return calls.stream().map(Event::id).toList().toString();
    }
}
