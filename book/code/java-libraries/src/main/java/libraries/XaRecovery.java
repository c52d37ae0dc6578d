package libraries;

import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import java.nio.file.Path;
import java.util.List;

final class XaRecovery {
    // If bank2 is cut off after its vote, commit() returns normally, and the rows stay
    // locked. Narayana finishes the commit only if its recovery runs and can reach each
    // bank. Call this before the first transaction, with a node name that is unique.
    // If PostgreSQL itself ends the session, as in a shutdown, commit() can throw
    // HeuristicMixedException instead. Then an operator must commit at bank2.
    static RecoveryManager start(String node, Path log, List<XAResourceRecoveryHelper> banks)
            throws CoreEnvironmentBeanException {
        // The decisions are stored here, so the folder must outlive the container.
        arjPropertyManager.getObjectStoreEnvironmentBean().setObjectStoreDir(log.toString());
        arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier(node);
        jtaPropertyManager.getJTAEnvironmentBean().setXaRecoveryNodes(List.of(node));
        RecoveryManager recovery = RecoveryManager.manager();
        XARecoveryModule module = XARecoveryModule.getRegisteredXARecoveryModule();
        banks.forEach(module::addXAResourceRecoveryHelper);
        return recovery;
    }
}
