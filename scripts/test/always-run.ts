// The tests that `.ci/run` runs with every shard, because a fault there costs money, misleads a reader or loses data.

/** Test files and steps by topic. Each pattern matches a file's path or a step's name. */
export const ALWAYS_RUN: Readonly<Record<string, readonly RegExp[]>> = {
  payments: [
    /^(solidity|unit (agent|chain|cli|core|sdk))$/,
    /^test\/integration\/(agent|attacks|contracts|differential|domain|queries|sdk|stores|workflows)\//,
    /^test\/integration\/chain\/outbox/,
    /^test\/integration\/cli\/(batches|external-accounts|pruned|python-versions|second-panel|shared-connection)\./,
    /^test\/integration\/cluster\/runs\./,
    /^test\/e2e\/web\/(.*\/)?(draw-once|other-browser|resume-request|second-panel)\./,
    /^test\/.*(pay|refund)[^/]*$/,
  ],
  verdicts: [
    /^unit (proofs|receipt-check|tables)$/,
    /^test\/integration\/(tables|verdicts|web)\//,
    /^test\/e2e\/web\/scripted\/(announce-link|show-to-others)\./,
    /^test\/integration\/.*(certificate|draw-|links|receipt|verdict)[^/]*$/,
  ],
  "stored formats": [
    /^(chaos upgrade|unit (domain|relay|service|web))$/,
    /^test\/integration\/replicas\//,
    /^test\/.*(migrat|released|upgrade)[^/]*$/,
  ],
};
