package libraries;

import org.automerge.AmValue;
import org.automerge.Document;
import org.automerge.ObjectId;
import org.automerge.ObjectType;
import org.automerge.Transaction;

final class Carts {
    // Call this once for a cart, and let every replica Document.load() the result.
    // If n1 and n2 each create "items", they make two different maps. A merge then
    // shows only one of them, and the items in the other vanish without an error.
    static byte[] create() {
        var cart = new Document();
        try (Transaction change = cart.startTransaction()) {
            change.set(ObjectId.ROOT, "items", ObjectType.MAP);
            change.commit();
        }
        byte[] saved = cart.save();
        cart.free(); // the document is in native memory
        return saved;
    }

    static void add(Document cart, String item) {
        try (Transaction change = cart.startTransaction()) {
            var items = (AmValue.Map) change.get(ObjectId.ROOT, "items").orElseThrow();
            // Setting an equal value records nothing, so a concurrent removal would win.
            change.delete(items.getId(), item);
            change.set(items.getId(), item, true);
            change.commit();
        }
    }
}
