import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import { Card } from "../../../ui/index.ts";
import { useNeedsPayingAccount } from "./paying.ts";

/** How often the wallet asks, and where the money is meanwhile. */
export function PayCard({ jobs }: { readonly jobs: number }): ReactNode {
  const { account } = useSession();
  const needsPayingAccount = useNeedsPayingAccount();
  if (account === undefined || account.isBurner) return undefined;

  const renderRequests = (): ReactNode => {
    if (needsPayingAccount(jobs))
      return (
        <div className="stack">
          <p>
            {account.signsPrivately ? "To sign once, for free, and then to pay. " : ""}
            {account.batchesCalls
              ? "To send the total and some gas money to an account of this run."
              : "Three times, however many jobs there are: to send gas money to an account of this run, to let the market take the total, and to pay it in."}{" "}
            That account opens the jobs without asking you.
          </p>
          <p className="soft">
            What's left returns to your wallet by itself.{" "}
            {!account.signsPrivately
              ? "Only this browser has the account's key. Once the run has started, back up your keys on the account page."
              : "If this browser loses the run, your account's page finds the money."}
          </p>
        </div>
      );

    if (account.takesPaymaster)
      return (
        <p>
          For each job, to confirm its request and then its payment. You need no gas money if a sponsor pays for it.
        </p>
      );

    return <p>First one signature under the request, which costs nothing. After the offers, two more to pay.</p>;
  };

  return <Card title="What your wallet will ask">{renderRequests()}</Card>;
}
