import { lazy, type ReactNode, Suspense, useState } from "react";
import { isAddressEqual } from "viem";
import { useDemo } from "../../connection/demo.ts";
import { useNames, useSession } from "../../connection/index.ts";
import { useSubjectDomains } from "../../connection/subject.ts";
import { Button, Page, Select, Wait } from "../../ui/index.ts";
import { AsDemoPerson } from "./demo/as-demo-person.tsx";
import { NoQueryMarket } from "./parts.tsx";
import { AddProvider } from "./records/add-provider.tsx";
import { Unlock } from "./unlock.tsx";

const Unlocked = lazy(() => import("./records/unlocked.tsx"));
const ManageKey = lazy(() => import("./keys/manage-key.tsx"));

const OTHER = "other";

/** The subject's own records: enrolling, what is on record, who asked. */
export default function RecordsPage(): ReactNode {
  const { network } = useSession();
  const { domains, isWaiting } = useSubjectDomains();
  const getName = useNames();
  const [chosen, setChosen] = useState<string>();
  const demo = useDemo();
  const [isDemo, setDemo] = useState(false);
  const first = domains[0]?.provider.toLowerCase();
  const selected = chosen ?? first ?? OTHER;
  const domain = domains.find(({ provider }) => provider.toLowerCase() === selected);

  const renderContent = (): ReactNode => {
    if (network.queryMarket === undefined) return <NoQueryMarket />;

    if (domains.length === 0 && isWaiting) return <Wait>Connecting to data providers</Wait>;

    const renderRecords = (): ReactNode => {
      if (domain === undefined) return <AddProvider onAdded={setChosen} />;

      if (demo !== undefined && isDemo)
        return (
          <AsDemoPerson demo={demo}>
            {(subject) => (
              <Suspense>
                <Unlocked domain={domain} subject={subject} />
              </Suspense>
            )}
          </AsDemoPerson>
        );

      return (
        <Unlock
          key={domain.provider}
          domain={domain}
          title="Open your records"
          label="Unlock my records"
          words="You need your key to see your records."
          canEnroll
          wallet="Connect a wallet. Use the same one each time."
          actions={
            demo !== undefined && isAddressEqual(demo.person.provider, domain.provider) ? (
              <Button kind="quiet" onPress={() => setDemo(true)}>
                Try it as {demo.person.name}, who doesn't exist
              </Button>
            ) : undefined
          }
        >
          {(subject) => (
            <Suspense>
              <Unlocked domain={domain} subject={subject} />
              <ManageKey domain={domain} />
            </Suspense>
          )}
        </Unlock>
      );
    };

    return (
      <>
        <Select
          label="Who has your records?"
          hint={domain && `${domain.provider}, ${domain.url}`}
          value={selected}
          onChange={setChosen}
          options={[
            ...domains.map(({ provider, url }) => ({
              id: provider.toLowerCase(),
              label: getName(provider).name ?? provider,
              note: url,
            })),
            { id: OTHER, label: "Another data provider", note: "by its address" },
          ]}
        />
        {renderRecords()}
      </>
    );
  };

  return (
    <Page
      width="narrow"
      title="My records"
      lead="See what your employer or bank has on record, and who has asked. Nobody gets an answer unless you agree."
    >
      {renderContent()}
    </Page>
  );
}
