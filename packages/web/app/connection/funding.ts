// Import this lazily: a page only needs it once the user moves money.

export { mintTestTokens } from "@quorate/sdk/internal";
export { depositTokens, emptyAccount, fundAccount } from "@quorate/sdk/internal/actions";
