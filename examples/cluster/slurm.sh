#!/bin/bash
# A sweep as a Slurm array: each task runs an eighth of the seeds.
#
#   sbatch slurm.sh storm.toml 10000000
#   faultlab merge out/raft/storm          # when all tasks have ended
#   sbatch --array=3 slurm.sh storm.toml 10000000    # the third part again
#   sbatch slurm.sh etcd.toml 4096 --guided          # real programs, with further options
#
# A task that was killed or preempted is put back into the queue. It continues after the last seed that its journal has.
#SBATCH --job-name=faultlab
#SBATCH --array=1-8
#SBATCH --cpus-per-task=4
#SBATCH --requeue
#SBATCH --open-mode=append
#SBATCH --output=faultlab-%A-%a.log

faultlab sweep "$1" --seeds "$2" --part auto/8 --jobs "${SLURM_CPUS_PER_TASK:-1}" --quiet "${@:3}"
ended=$?
# 1 says that a property broke, which is a result and no failed task.
[ $ended -eq 1 ] && exit 0 || exit $ended
