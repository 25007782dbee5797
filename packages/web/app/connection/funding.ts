// Import this lazily: a page only needs it once the user moves a batch's money.
export { emptyAccount, fundAccount } from "@quorate/sdk";
