package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.automerge.AmValue;
import org.automerge.Document;
import org.automerge.ObjectId;
import org.automerge.Transaction;
import org.junit.jupiter.api.Test;

class CartsTest {
    @Test
    void replicasThatEachCreateTheMapLoseAnItem() {
        assertEquals(1, merged(Carts.create(), Carts.create()).size());
    }

    @Test
    void replicasWithACommonOriginKeepBoth() {
        byte[] origin = Carts.create();
        assertEquals(Set.of("kettle", "mug"), merged(origin, origin));
    }

    @Test
    void addingAnItemAgainBeatsAConcurrentRemoval() {
        Document phone = Document.load(Carts.create());
        Carts.add(phone, "kettle");
        Document laptop = Document.load(phone.save());
        var items = (AmValue.Map) phone.get(ObjectId.ROOT, "items").orElseThrow();
        try (Transaction change = phone.startTransaction()) {
            change.delete(items.getId(), "kettle");
            change.commit();
        }
        Carts.add(laptop, "kettle");
        phone.merge(laptop);
        assertEquals(Set.of("kettle"), Set.of(phone.keys(items.getId()).orElseThrow()));
    }

    private static Set<String> merged(byte[] atN1, byte[] atN2) {
        Document n1 = Document.load(atN1);
        Document n2 = Document.load(atN2);
        Carts.add(n1, "kettle");
        Carts.add(n2, "mug");
        n1.merge(n2);
        var items = (AmValue.Map) n1.get(ObjectId.ROOT, "items").orElseThrow();
        return Set.of(n1.keys(items.getId()).orElseThrow());
    }
}
