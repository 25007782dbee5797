import type { ReactNode } from "react";

/** Says why a wallet isn't asked for keys, and where keys that it made earlier still work. */
export function SharedSignatures(): ReactNode {
  return (
    <p className="soft small">
      Others may see what your wallet signs over this connection, so it can't make secret keys here. For keys that it
      made earlier, open this page in your wallet app's own browser, or use its browser extension.
    </p>
  );
}
