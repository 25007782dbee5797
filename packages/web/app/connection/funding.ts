// Import this lazily: a page only needs it once the user moves money.
export { depositTokens, emptyAccount, fundAccount } from "@quorate/sdk/actions";
export { mintTestTokens } from "@quorate/sdk/internal";
