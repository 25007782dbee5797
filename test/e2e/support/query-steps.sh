# A query on the local market, in which the subject keeps their own key and both sides exchange files.
export QUORATE_HOME="$PWD/.quorate/devnet/requester"
export QUORATE_PASSPHRASE="$(cat "$QUORATE_HOME/passphrase")"
visitor() { node -p "require('./.quorate/devnet/visitor.json').$1"; }
id=(--name "$(visitor papers.name)" --birth-date "$(visitor papers.birthDate)" --document "$(visitor papers.documentNumber)")
quorate subject enroll "$(visitor code)" --provider "$(visitor provider)" --url "$(visitor providerUrl)" "${id[@]}"
until quorate subject record | grep 'published, recomputed'; do sleep 3; done
quorate subject card --out card.json
quorate devnet fund
quorate query ask --url "$(visitor providerUrl)" --subject card.json --attribute "annual income" --at-least 100000 "${id[@]}" --out request.json
quorate subject consent request.json --out consent.json --yes
query=$(node -p "require('./consent.json').query")
quorate query ask "$query" --consent consent.json --yes
quorate query answer "$query"
quorate query receipt "$query" --out receipt.json
quorate query verify receipt.json --provider "$(visitor provider)" --expect request.json "${id[@]}"
