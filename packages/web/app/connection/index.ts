export { type ChosenProvider, markChosen } from "./chosen.ts";
export {
  AddressName,
  NamesProvider,
  useDomains,
  useNames,
  useProfiles,
} from "./names.tsx";
export { networkKey, useNetworks } from "./networks.ts";
export { createPayingKey, type FoundAccount, findPayingAccounts, getPayingClient } from "./paying-account.ts";
export { promptsInWords } from "./prompts.ts";
export { useJobClient, useRequester } from "./requester.ts";
export { unlockSecret, useSecret } from "./secret.ts";
export { type ConnectedAccount, type Session, SessionProvider, useSession } from "./session-provider.tsx";
export { Amount, useBalances, useSpendable, useToken } from "./tokens.tsx";
export {
  chooseFor,
  type Trust,
  trustToJson,
  useJobTrust,
  useTrust,
  useTrustPolicy,
} from "./trust.ts";
