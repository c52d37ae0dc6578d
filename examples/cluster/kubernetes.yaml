# A sweep as an indexed job of Kubernetes: each pod runs an eighth of the seeds.
#
#   kubectl create configmap scenario --from-file=storm.toml
#   kubectl apply -f kubernetes.yaml
#   faultlab merge /results/raft/storm     # where the claim `results` is mounted, when all pods have ended
#
# A pod that is evicted starts again with the same index. It continues after the last seed that its journal has.
apiVersion: batch/v1
kind: Job
metadata:
  name: faultlab
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 5
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: faultlab
          # An image of your own: xtask/packaging/Containerfile makes it.
          image: faultlab:latest
          command: ["/bin/sh", "-c"]
          # Kubernetes tells a pod its index, but not how many there are, so `auto/8` does.
          # 1 says that a property broke, which is a result and no failed pod.
          args:
            - faultlab sweep /scenario/storm.toml --seeds 10000000 --part auto/8 --out /results --quiet || [ $? -eq 1 ]
          # For real programs, in a cluster whose default profile refuses the call `personality`:
          # securityContext: { seccompProfile: { type: Unconfined } }
          resources:
            requests: { cpu: "4", memory: 1Gi }
            limits: { cpu: "4", memory: 2Gi }
          volumeMounts:
            - { name: scenario, mountPath: /scenario }
            - { name: results, mountPath: /results }
      volumes:
        - name: scenario
          configMap: { name: scenario }
        - name: results
          persistentVolumeClaim: { claimName: results }
