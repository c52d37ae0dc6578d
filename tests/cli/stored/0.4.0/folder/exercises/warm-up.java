// Your answer to the lesson warm-up. Fill in the functions at the end, and run `faultlab lab check`. They
// must be pure: no global variables, no clock, no random numbers.

import java.util.*;

class WarmUpAnswer {
    // Headlines are numbered 1, 2, 3, .. in the order in which they were written.

    // What a board does with a new headline.
    enum Act {
        // Write the headline to disk.
        Write,
        // Tell the editor that the board has it. If this comes after `Write`, it waits until the headline is
        // on disk.
        Confirm,
    }

    static Long onSilence(long headline) { return headline; }

    static boolean isNew(List<Long> posted, long headline) { return !posted.contains(headline); }

    static boolean replaces(long shown, long headline) { return headline > shown; }

    static List<Act> onNew() { return List.of(Act.Write, Act.Confirm); }

    static boolean isPublished(int confirmed, int boards) { return confirmed * 2 > boards; }
}
