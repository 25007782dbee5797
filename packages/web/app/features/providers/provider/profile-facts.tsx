import { type Profile, type ProfileUrlVerdict, verifyProfileUrl } from "@quorate/wire/internal";
import { type ReactNode, useState } from "react";
import { useSession } from "../../../connection/index.ts";
import { useTask } from "../../../lib/use-task.ts";
import { Term } from "../../../parts/term.tsx";
import { Button, Disclosure, ErrorNote, Facts, Hash, Moment, Note, Wait } from "../../../ui/index.ts";
import { Languages, StartingPrices } from "../offering.tsx";

/** What a provider says of itself. */
export function ProfileFacts({ profile }: { readonly profile: Profile }): ReactNode {
  const { body } = profile;
  return (
    <div className="stack">
      <Facts
        rows={[
          [
            "Website",
            body.url === undefined ? (
              "–"
            ) : (
              <a key="u" href={body.url} target="_blank" rel="noreferrer nofollow">
                {body.url}
              </a>
            ),
          ],
          ["Runs", <Languages key="l" profile={profile} />],
          ["Starting price", <StartingPrices key="p" profile={profile} />],
        ]}
      />
      {body.url === undefined ? undefined : <SiteProof key={profile.provider} profile={profile} />}
      <Disclosure title="Details">
        <Facts
          rows={[
            ["Signed", <Moment key="s" at={profile.createdAt} />],
            ["Engines", body.engines.map(({ name, version }) => `${name} ${version}`).join(", ") || "–"],
            [
              <Term key="name" of="provider">
                Agents
              </Term>,
              body.agents.length === 0
                ? "–"
                : body.agents.map((agent) => (
                    <div key={agent}>
                      <Hash value={agent} label="address of the agent" />
                    </div>
                  )),
            ],
            [
              <Term key="name" of="relay">
                Relays
              </Term>,
              body.endpoints.join(", ") || "–",
            ],
          ]}
        />
      </Disclosure>
    </div>
  );
}

/** A profile can name any site, and only the site can confirm it. Asking reveals the visitor's IP address, so it's on request. */
function SiteProof({ profile }: { readonly profile: Profile }): ReactNode {
  const { network, isLocal } = useSession();
  const [verdict, setVerdict] = useState<ProfileUrlVerdict>();
  const { isBusy, error, run } = useTask();
  const ask = () =>
    run(async () => setVerdict(await verifyProfileUrl(profile, { chainId: network.chainId, allowLocal: isLocal })));

  const renderVerdict = (): ReactNode => {
    if (verdict === undefined) return undefined;
    if (verdict.proved)
      return (
        <Note tone="good">
          <p>{verdict.origin} names this account as its own.</p>
          {verdict.contact === undefined ? undefined : <p>Contact: {verdict.contact}</p>}
        </Note>
      );

    return <ErrorNote error={verdict.error} />;
  };

  return (
    <div className="stack-tight">
      <p className="soft small">
        Anyone can claim a website. Ask {profile.body.url} to confirm it, and for contact details. It will see your IP
        address.
      </p>
      <div className="row">
        <Button isSmall isDisabled={isBusy} onPress={() => void ask()}>
          Ask the site
        </Button>
        {isBusy ? <Wait>Waiting for {profile.body.url}</Wait> : undefined}
      </div>
      {renderVerdict()}
      {error ? <ErrorNote error={error} /> : undefined}
    </div>
  );
}
