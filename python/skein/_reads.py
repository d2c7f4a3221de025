"""Generated from shared/contract/writes.ts by “npm run reference”."""

from __future__ import annotations

# The procedures that leave nothing behind. Any other is a write.
READS = frozenset("""
    swarm/overview swarm/watch swarm/invitations swarm/findLink swarm/requests swarm/recoverPlan swarm/diagnose
    peers/list peers/watch peers/ping peers/loads peers/links peers/knownPrograms peers/programs peers/closest
    outages/watch outages/preview
    policy/get policy/offers policy/running policy/questions
    startup/get
    host/process host/watch host/log
    management/about management/changes
    tasks/inputWanted tasks/findProject tasks/answers tasks/feed tasks/watchSubmission tasks/reading tasks/questions tasks/dryRun tasks/preview tasks/list tasks/watch tasks/watchChanges tasks/show tasks/watchOne tasks/timeline tasks/swarmTimeline tasks/previewRetry tasks/asked tasks/findByFile tasks/explain tasks/readLog tasks/readOutput tasks/giveWay tasks/lastErrors tasks/failures tasks/unaskedFiles
    plans/latest plans/times plans/list plans/watch plans/show
    jobFiles/read jobFiles/reread jobFiles/write jobFiles/saved
    locks/list locks/watch locks/hold locks/show locks/guard locks/barrier
    kv/get kv/range kv/watch kv/watchKeys kv/watchOne kv/usage
    files/places files/look files/expand files/answers files/questions files/watchQuestions
    disk/kept
    sandbox/get
    consensus/status consensus/watch consensus/log consensus/watchLog
    services/list services/watch services/offer services/forward
    queues/list queues/watch queues/show queues/watchOne queues/take queues/begin
    topics/list topics/watch topics/listeners topics/subscribe
    table/own table/watch table/get table/place table/lookup table/known table/find
    mail/list mail/watch mail/show mail/watchOne mail/read
    sending/list sending/watch
    results/list results/byInput results/read results/download
""".split())

# The writes that carry the locks that enclose them.
FENCED_WRITES = frozenset("""
    swarm/invite swarm/uninvite swarm/decide swarm/revoke
    peers/pin
    management/call management/rename management/setRole
    tasks/submit tasks/submitPrivate tasks/cancel tasks/stopHere tasks/retry tasks/arrange tasks/remove
    plans/add plans/addWorkflow plans/edit plans/follow plans/pause plans/resume plans/now plans/retry plans/answer plans/remove
    jobFiles/save jobFiles/forget
    locks/forceRelease
    kv/put kv/compareAndSet kv/delete kv/transact
    queues/put queues/purge queues/remove queues/retry
    topics/publish
    table/put table/remove
    mail/send mail/withdraw mail/clear
    sending/send sending/accept sending/decline sending/cancel sending/forget sending/trust
    results/apply results/undo
""".split())
