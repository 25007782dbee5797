// The part of the ABI that a check needs. The full one would be a tenth of a page's bundle. A test keeps the two in
// sync.
/** The query market's functions for reading answers. */
export const answersAbi = [
  {
    type: "function",
    stateMutability: "view",
    name: "questionOf",
    inputs: [
      { name: "provider", type: "address" },
      { name: "query", type: "uint256" },
    ],
    outputs: [
      { name: "status", type: "uint8" },
      { name: "deadline", type: "uint40" },
      { name: "cipher", type: "uint256" },
    ],
  },
  {
    type: "function",
    stateMutability: "view",
    name: "isUsed",
    inputs: [
      { name: "provider", type: "address" },
      { name: "nullifier", type: "uint256" },
    ],
    outputs: [{ name: "", type: "bool" }],
  },
  {
    type: "function",
    stateMutability: "view",
    name: "datasetOf",
    inputs: [{ name: "dataset", type: "bytes32" }],
    outputs: [
      { name: "provider", type: "address" },
      { name: "grace", type: "uint32" },
      { name: "publisher", type: "address" },
      { name: "root", type: "uint256" },
    ],
  },
  {
    type: "function",
    stateMutability: "view",
    name: "rootOf",
    inputs: [
      { name: "dataset", type: "bytes32" },
      { name: "root", type: "uint256" },
    ],
    outputs: [
      { name: "publishedAt", type: "uint40" },
      { name: "supersededAt", type: "uint40" },
      { name: "revoked", type: "bool" },
      { name: "askable", type: "bool" },
    ],
  },
] as const;

/** The verifier contract's function for verifying a proof. */
export const verifierAbi = [
  {
    type: "function",
    stateMutability: "view",
    name: "verifyProof",
    inputs: [
      { name: "a", type: "uint256[2]" },
      { name: "b", type: "uint256[2][2]" },
      { name: "c", type: "uint256[2]" },
      { name: "signals", type: "uint256[4]" },
    ],
    outputs: [{ name: "", type: "bool" }],
  },
] as const;

/** The event of an answer. Its topics are the ID, provider and asker, and its data the query, cipher and nullifier. */
export const ANSWERED_EVENT = "QuestionAnswered(bytes32,address,address,uint256,uint256,uint256)";
