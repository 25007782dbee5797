import { lazy, type ReactNode, Suspense, useMemo } from "react";
import { type Address, getAddress, isAddress, isAddressEqual } from "viem";
import { useParams } from "wouter";
import { useDomains, useNames, useProfiles, useSession } from "../../connection/index.ts";
import { shortHex } from "../../lib/format.ts";
import { useMarket } from "../../market/index.ts";
import { listSeats } from "../../parts/seats.ts";
import { routes } from "../../routes.ts";
import { Card, Empty, Hash, Page, Wait } from "../../ui/index.ts";
import { OnlineState } from "./online-state.tsx";
import { Money } from "./provider/money.tsx";
import { ProfileFacts } from "./provider/profile-facts.tsx";
import { SeatHistory } from "./provider/seat-history.tsx";
import { Standing } from "./provider/standing.tsx";
import { TrustBadge, TrustButtons } from "./trust-buttons.tsx";

// Only data providers' pages need the code that parses dataset definitions.
const DataProvider = lazy(() => import("./provider/data-provider.tsx"));

/** A provider's track record, profile, income and jobs. */
export default function ProviderPage(): ReactNode {
  const { address = "" } = useParams<{ address: string }>();
  if (!isAddress(address, { strict: false })) {
    return (
      <Page title="There's no such provider">
        <Empty>
          <p>
            This address isn't an account. <a href={routes.providers}>See all providers</a>.
          </p>
        </Empty>
      </Page>
    );
  }
  return <Provider key={address} provider={getAddress(address)} />;
}

function Provider({ provider }: { readonly provider: Address }): ReactNode {
  const { model } = useMarket("model");
  const { account } = useSession();
  const { profiles, isLoaded } = useProfiles();
  const { name } = useNames()(provider);
  const profile = profiles.get(provider.toLowerCase());
  const isOwn = account !== undefined && isAddressEqual(account.address, provider);
  const seats = useMemo(() => listSeats(model, provider), [model, provider]);
  const title = isOwn ? "Your work" : (name ?? shortHex(provider));
  const domain = useDomains().find(({ info }) => info !== undefined && isAddressEqual(info.provider, provider));
  const runsJobs = domain === undefined || profile !== undefined || seats.length > 0;

  const renderProfile = (): ReactNode => {
    if (profile !== undefined) return <ProfileFacts profile={profile.profile} />;

    if (isLoaded) return <p className="soft">This account hasn't published a profile.</p>;

    return <Wait>Loading the profile</Wait>;
  };

  return (
    <Page
      title={title}
      lead={<Hash value={provider} label="address" />}
      actions={
        runsJobs && (
          <>
            <OnlineState profile={profile} />
            <TrustBadge provider={provider} />
            {isOwn ? undefined : <TrustButtons provider={provider} name={title} />}
          </>
        )
      }
    >
      {domain?.info && (
        <Suspense fallback={<Wait>Loading what you can ask</Wait>}>
          <DataProvider info={domain.info} url={domain.url} />
        </Suspense>
      )}
      {runsJobs && !isOwn && (
        <p className="soft small">The app picks from the providers you trust, and leaves out those you block.</p>
      )}
      {runsJobs && (
        <div className="grid-2">
          <Card title="Track record">
            <Standing provider={provider} seats={seats} />
          </Card>
          <Card title="In its own words">{renderProfile()}</Card>
        </div>
      )}
      <Money provider={provider} agents={profile?.profile.body.agents} />
      {seats.length === 0 ? undefined : (
        <Card isPlain title="Jobs" aside={<a href={`${routes.jobs}?provider=${provider}`}>Show in the job list</a>}>
          <SeatHistory seats={seats} />
        </Card>
      )}
    </Page>
  );
}
