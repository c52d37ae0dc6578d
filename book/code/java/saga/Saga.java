package saga;

import java.util.List;
import java.util.function.Consumer;

/** The pivot is the first step without an undo, or the number of steps. */
public record Saga(List<Step> steps, int pivot, Consumer<State> save) {
    /** REFUSED is final. A timeout is UNKNOWN. */
    public enum Outcome { DONE, REFUSED, UNKNOWN }

    /** UNFINISHED is no failure: the saga must be resumed. */
    public enum Result { COMPLETED, ROLLED_BACK, UNFINISHED }

    /** Both calls may be repeated, and undo may arrive before run. */
    public interface Step {
        Outcome run(String id);
        Outcome undo(String id);
    }

    /** The saga's row. Saving must throw if another worker has changed it. */
    public record State(String id, int at, boolean back) {}

    /** Continues from a saved state. Load that afresh before each call. */
    public Result resume(State state, boolean giveUp) {
        String id = state.id();
        while (state.at() >= 0 && state.at() < steps.size()) {
            int at = state.at();
            Step step = steps.get(at);
            Outcome outcome = state.back() ? step.undo(id) : step.run(id);
            if (outcome == Outcome.DONE) {
                state = new State(id, state.back() ? at - 1 : at + 1, state.back());
            } else if (state.back()) {
                return Result.UNFINISHED; // a compensation is never skipped
            } else if (outcome == Outcome.REFUSED && at <= pivot) {
                state = new State(id, at - 1, true);
            } else if (giveUp && at < pivot) {
                state = new State(id, at, true); // it may have happened: undo it too
            } else {
                return Result.UNFINISHED;
            }
            save.accept(state);
        }
        return state.back() ? Result.ROLLED_BACK : Result.COMPLETED;
    }
}
