package saga;

import static saga.Saga.Outcome.DONE;
import static saga.Saga.Outcome.REFUSED;
import static saga.Saga.Outcome.UNKNOWN;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

public final class SagaTest {
    /** The calls and the result of a saga of four steps. Each of the failures comes once. */
    private static String play(Map<String, Saga.Outcome> failures, boolean giveUp) {
        var left = new HashMap<>(failures);
        var calls = new ArrayList<String>();
        Function<String, Saga.Outcome> call = name -> {
            calls.add(name);
            return left.containsKey(name) ? left.remove(name) : DONE;
        };
        var steps = new ArrayList<Saga.Step>();
        for (int i = 1; i <= 4; i++) {
            int number = i;
            steps.add(new Saga.Step() {
                public Saga.Outcome run(String id) { return call.apply("T" + number); }
                public Saga.Outcome undo(String id) { return call.apply("C" + number); }
            });
        }
        Saga.State[] row = {new Saga.State("order-1", 0, false)};
        var saga = new Saga(steps, 2, state -> row[0] = state);
        Saga.Result result;
        while ((result = saga.resume(row[0], giveUp)) == Saga.Result.UNFINISHED) {
            assert calls.size() < 20 : "the saga ends";
        }
        assert saga.resume(row[0], giveUp) == result : "an ended saga keeps its result";
        return String.join(" ", calls) + " " + result;
    }

    public static void main(String[] args) {
        assert play(Map.of("T1", REFUSED), false).equals("T1 ROLLED_BACK");
        assert play(Map.of("T3", REFUSED), false).equals("T1 T2 T3 C2 C1 ROLLED_BACK");
        assert play(Map.of("T2", UNKNOWN), false).equals("T1 T2 T2 T3 T4 COMPLETED");
        assert play(Map.of("T2", UNKNOWN), true).equals("T1 T2 C2 C1 ROLLED_BACK");
        assert play(Map.of("T3", UNKNOWN), true).equals("T1 T2 T3 T3 T4 COMPLETED");
        assert play(Map.of("T4", REFUSED), true).equals("T1 T2 T3 T4 T4 COMPLETED");
        assert play(Map.of("T2", REFUSED, "C1", UNKNOWN), true).equals("T1 T2 C1 C1 ROLLED_BACK");
    }
}
