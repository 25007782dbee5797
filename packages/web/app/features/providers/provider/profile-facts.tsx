import { type Profile, type ProfileUrlVerdict, verifyProfileUrl } from "@quorate/wire";
import { type ReactNode, useState } from "react";
import { Amount, useSession } from "../../../connection/index.ts";
import { engineTitle } from "../../../parts/online.ts";
import { Term } from "../../../parts/term.tsx";
import { Button, Disclosure, ErrorNote, Facts, Hash, Moment, Note, Wait } from "../../../ui/index.ts";

/** What a provider says of itself. */
export function ProfileFacts({ profile }: { readonly profile: Profile }): ReactNode {
  const { body } = profile;
  return (
    <div className="stack">
      <Facts
        rows={[
          ["Name", <strong key="n">{body.name}</strong>],
          [
            "Website",
            body.url === undefined ? (
              "not given"
            ) : (
              <a key="u" href={body.url} target="_blank" rel="noreferrer nofollow">
                {body.url}
              </a>
            ),
          ],
          [
            "Starting price",
            (body.prices ?? []).length === 0
              ? "not given"
              : (body.prices ?? []).map(({ token, from }) => (
                  <div key={token}>
                    <Amount value={from} token={token} />
                  </div>
                )),
          ],
        ]}
      />
      {body.url === undefined ? undefined : <SiteProof key={profile.provider} profile={profile} />}
      <Disclosure title="Details">
        <Facts
          rows={[
            [
              "Signed",
              <span key="s">
                by this account, <Moment at={profile.createdAt} />
              </span>,
            ],
            [
              "Engines",
              body.engines.map(({ name, version }) => `${engineTitle(name)} (${name} ${version})`).join(", ") || "none",
            ],
            [
              <Term key="name" of="provider">
                Agents
              </Term>,
              body.agents.length === 0
                ? "none"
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
              body.endpoints.join(", ") || "not given",
            ],
          ]}
        />
      </Disclosure>
    </div>
  );
}

/** A profile may name any site: whether the site names the provider is asked there, and only when somebody wants to know. */
function SiteProof({ profile }: { readonly profile: Profile }): ReactNode {
  const { network, isLocal } = useSession();
  const [verdict, setVerdict] = useState<ProfileUrlVerdict>();
  const [isAsking, setAsking] = useState(false);
  const [error, setError] = useState<unknown>();
  const ask = async (): Promise<void> => {
    setAsking(true);
    setError(undefined);
    try {
      setVerdict(await verifyProfileUrl(profile, { chainId: network.chainId, allowLocal: isLocal }));
    } catch (thrown) {
      setError(thrown);
    } finally {
      setAsking(false);
    }
  };
  return (
    <div className="stack-tight">
      <p className="soft small">
        Anyone can claim a website. Ask {profile.body.url} to confirm it, and for contact details. It will see your IP
        address.
      </p>
      <div className="row">
        <Button isSmall isDisabled={isAsking} onPress={() => void ask()}>
          Ask the site
        </Button>
        {isAsking ? <Wait>Waiting for {profile.body.url}</Wait> : undefined}
      </div>
      {verdict === undefined ? undefined : verdict.proved ? (
        <Note tone="good">
          <p>{verdict.origin} names this account as its own.</p>
          {verdict.contact === undefined ? undefined : <p>Contact: {verdict.contact}</p>}
        </Note>
      ) : (
        <ErrorNote error={verdict.error} />
      )}
      {error ? <ErrorNote error={error} /> : undefined}
    </div>
  );
}
