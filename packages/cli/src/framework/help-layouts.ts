/** How a command with many options presents them. Options are listed by their long names, separated by spaces. */
export type HelpLayout = {
  /** What follows the command's name in a typical call. */
  readonly example: string;
  /** The options that most calls need. */
  readonly usual: string;
  /** The other options, by heading. A command skips those that it doesn't have or has listed before. */
  readonly groups: Readonly<Record<string, string>>;
};

const TABLES = "sheet header encoding delimiter decimal dates keep-lines skip-lines hidden-rows";
const LIMITS = "wall-time memory output fuel";
const RPC = "rpc-batch rpc-rate rpc-blocks confirmations max-fee agreement";

const jobGroups = {
  "Program and data": "project runtime data arg set mapping column where stdin env origin origin-rpc",
  Tasks: "each each-file per-job check resume retry",
  Providers:
    "seats quorum spares shadows welcome-newcomers accept-probation offers second-panel no-second-panel two-first",
  Payment: "price token max-total bond settlement-fee no-result-fee standby",
  Draws: "announce seed-from",
  "Result and progress": "out overwrite show label public evidence no-preview verbose",
  Deadlines: "wait offer-window commit-window reveal-window",
  "On chain": "set-votes no-set-votes callback callback-gas via",
  Limits: LIMITS,
  "Reading tables": TABLES,
};

const queryGroups = {
  "Other statements": "at-most less-than greater-than equal not-equal between outside statement as-of",
  Request: "dataset asker-name label expires-in out",
  Payment: "token max-price",
};

const dataProviderGroups = {
  Offers: "coin-rate bond window grace",
  Proofs: "verifier ceremony prover",
  "Keys and funds": "deposit gas reserve agent-key valid safe-file",
  Server: "host port health-port",
  Network: "rpc market query-market token relay",
};

const recordGroups = {
  Input: "format query list",
  "Several employers": "source as-of take-over login",
  "Columns and amounts": "mapping preset where times times-for fte ignore-column confirm-amounts add-up",
  Dates: "from until pay-year last-day rehire-date current former timestamps time-zone",
  "Changed records": "correct new-papers new leave-out lists allow-ending",
  "Reading tables": TABLES,
};

const PERSON = '--name "Ada Sample" --birth-date 1990-05-17 --document X123456';

/** The layouts, by command. Every command with more than a screenful of options has one. */
export const helpLayouts: Readonly<Record<string, HelpLayout>> = {
  "job preview": { example: "totals.py --data sales.csv", usual: "data arg set out", groups: jobGroups },
  "job rules": {
    example: 'stv --set "candidates=Ada; Bo; Cy" --set winners=2',
    usual: "data arg set announce",
    groups: jobGroups,
  },
  "job announce": { example: 'draw "May raffle" --set winners=3', usual: "set mapping out", groups: jobGroups },
  "job request": {
    example: "totals.py --data sales.csv --price 1",
    usual: "data arg set price seats quorum",
    groups: jobGroups,
  },
  "job run": {
    example: "totals.py --data sales.csv --out totals.txt",
    usual: "data arg set out price seats quorum yes",
    groups: jobGroups,
  },
  "job repeat": {
    example: "rewards.js --data 'lists/{period}.csv' --budget 10 --publish site",
    usual: "data arg set publish budget every from yes",
    groups: jobGroups,
  },
  "job map": {
    example: "model.js --each params.csv --out results",
    usual: "each each-file data arg out price yes",
    groups: jobGroups,
  },
  "order try": {
    example: "primes.py --types uint256 --values '[100]' --returns uint256",
    usual: "types values returns input",
    groups: { "Program and data": "runtime data shared arg env", Limits: LIMITS },
  },
  "provider setup": {
    example: "--name Aurora --price 0.10",
    usual: "name price coin-rate deposit yes",
    groups: { Agent: "gas max-bond health-port safe-file", Network: "rpc market token relay founding-provider" },
  },
  "query check": {
    example: '--attribute "annual income" --at-least 100000 --test-person above',
    usual: "url attribute at-least name birth-date document test-person yes",
    groups: queryGroups,
  },
  "query ask": {
    example: `--url https://payroll.example --subject card.json --attribute income --at-least 100000 ${PERSON}`,
    usual: "url subject attribute at-least name birth-date document consent yes",
    groups: queryGroups,
  },
  "query verify": {
    example: `receipt.json --provider 0x… --expect statement.json ${PERSON}`,
    usual: "provider expect name birth-date document",
    groups: { "Age and presenter": "max-age as challenge signature", Network: "market rpc accept-test-keys offline" },
  },
  "data-provider setup": {
    example: 'payroll.json --name "Harbor Works"',
    usual: "name identifier price privacy-url contact yes",
    groups: dataProviderGroups,
  },
  "data-provider init": {
    example: 'payroll.json --name "Harbor Works" --verifier sealed-answer=0x…',
    usual: "name identifier price privacy-url contact verifier",
    groups: dataProviderGroups,
  },
  "data-provider mapping": {
    example: "payroll.csv --attribute income",
    usual: "attribute preset",
    groups: recordGroups,
  },
  "data-provider import": {
    example: "payroll.csv --dry-run",
    usual: "attribute dataset dry-run yes",
    groups: recordGroups,
  },
  join: {
    example: "LINK --provider --name Aurora",
    usual: "rpc agreement name yes",
    groups: {
      "Offering a service": "provider data-provider price coin-rate deposit service no-service no-start",
      "Data providers": "records url port",
    },
  },
  "network add": {
    example: "theirs --file network.json",
    usual: "file rpc market relay token",
    groups: {
      Contracts: "chain-id query-market job-orders from-block",
      Trust: "founding-provider verifier verification-key",
      Services: "app beacon-relay",
      "RPC endpoints": RPC,
    },
  },
  "network deploy": {
    example: "base --rpc URL URL --token USDC --relay https://relay.example",
    usual: "rpc token relay ceremony yes",
    groups: { "Network file": "out public-rpc founding-provider start-relay", "RPC endpoints": RPC },
  },
  check: {
    example: "election.json --program stv --set winners=3 --again",
    usual: "program set again out",
    groups: {
      "What to accept": "link rules table encoding arg engine requester provider origin draw not-before",
      Network: "market rpc origin-rpc offline",
      Files: "overwrite save badge",
    },
  },
};
