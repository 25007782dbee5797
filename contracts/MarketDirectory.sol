// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title Directory of markets
/// @notice Says who a market's founders are, where its servers are, and which query keys it uses. A majority of the
/// founders changes that. The directory has no owner, holds no funds, and has no rights in any market.
/// @dev Clients expect the same address on every chain, which CREATE2 derives from this contract's creation code.
/// Everything can be read with `eth_call`, because RPC endpoints limit and forget logs. See
/// docs/decisions/contracts.md (0120).
contract MarketDirectory {
    /// @notice A founding provider.
    /// @param name its organization. Of the accounts with one name, only the first votes
    struct Founder {
        address provider;
        string name;
    }

    /// @notice What the founders vote on.
    /// @param members the accounts whose servers everyone uses
    /// @param amendments the network files that followed the deployment, oldest first, as document IDs
    struct Roster {
        Founder[] founders;
        address[] members;
        bytes20[] amendments;
    }

    /// @notice A market's entry, or zeros if it has none.
    /// @param deployment ID of the document that the market's link names. It never changes
    /// @param revision how many rosters were adopted
    /// @param version grows with every change of the roster or of a member's server
    /// @param roster ID of the ABI-encoded {Roster}
    /// @param launcher the only voter until a roster has three founding organizations, and zero from then on
    struct Listing {
        bytes20 deployment;
        uint48 revision;
        uint48 version;
        bytes20 roster;
        address launcher;
    }

    /// @dev A vote counts until the next revision, and before `expiry`, in Unix seconds.
    struct Ballot {
        bytes20 roster;
        uint48 revision;
        uint48 expiry;
    }

    /// @dev The smallest group whose majority survives the loss of a key.
    uint256 private constant HANDOVER_VOTERS = 3;
    uint48 private constant BALLOT_LIFETIME = 30 days;
    /// @dev Keeps one member from making {getListing} too expensive to call.
    uint256 private constant MAX_URL_BYTES = 256;

    /// @notice Each market's entry, by the address of its `JobMarket`.
    mapping(address market => Listing listing) public listings;

    /// @notice The URL of each account's server, whether or not it's a member.
    mapping(address market => mapping(address account => string url)) public servers;

    mapping(bytes20 id => address holder) private _documents;
    mapping(address market => mapping(address voter => Ballot ballot)) private _ballots;

    /// @notice A market has a new roster, or its first.
    event RosterAdopted(address indexed market, bytes20 roster, uint48 revision);

    /// @notice A voter voted for a roster. Zero stands for a withdrawn vote.
    event Voted(address indexed market, address indexed voter, bytes20 roster);

    /// @notice An account has another server. An empty URL stands for none.
    event ServerSet(address indexed market, address indexed account, string url);

    /// @notice The market has an entry already.
    error AlreadyListed(address market);

    /// @notice Nobody has published this document.
    error UnknownDocument(bytes20 id);

    /// @notice The account has no vote in this market.
    error NotVoter(address market, address account);

    /// @notice The vote builds on another roster than the market's.
    error RosterChanged(address market, bytes20 found, bytes20 required);

    /// @notice Nobody could vote after this roster.
    error NoFounders(address market);

    /// @notice The URL has too many bytes.
    error UrlTooLong(uint256 found, uint256 allowed);

    /// @notice Lists a market that the caller created.
    /// @dev Requirements:
    /// - The market isn't listed.
    /// - The roster's amendments are published.
    /// @param nonce of the caller's transaction that created the `JobMarket`, which gives its address
    /// @param deployment the document that the market's link names
    /// @param urls the server of each of the roster's members, or an empty string
    function register(
        uint64 nonce,
        bytes calldata deployment,
        Roster calldata roster,
        string[] calldata urls
    ) external {
        // Check: a market is listed once.
        address market = _computeAddress(msg.sender, nonce);
        Listing storage listing = listings[market];
        if (listing.revision != 0) revert AlreadyListed(market);

        // Effect: the launcher may hand over at once.
        listing.deployment = publish(deployment);
        listing.launcher = msg.sender;
        _adopt(market, _publishRoster(roster));
        for (uint256 i = 0; i < urls.length; ++i) _setServer(market, roster.members[i], urls[i]);
    }

    /// @notice Votes for a roster, in place of the caller's earlier vote. More than half of the voters adopt it.
    /// @dev Requirements:
    /// - The caller is a voter.
    /// - `base` is the market's roster, so that neither a race nor a lying endpoint slips other changes in.
    /// - The roster has a founder, unless the launcher is still the voter.
    /// - The roster's amendments are published.
    /// @param base ID of the roster that the caller changed
    function vote(address market, bytes20 base, Roster calldata roster) external {
        // Check
        Listing storage listing = listings[market];
        if (!_contains(_getVoters(listing), msg.sender)) revert NotVoter(market, msg.sender);
        if (base != listing.roster) revert RosterChanged(market, base, listing.roster);
        if (roster.founders.length == 0 && listing.launcher == address(0)) revert NoFounders(market);

        // Effect: timestamps fit in 48 bits.
        bytes20 id = _publishRoster(roster);
        uint48 expiry = uint48(block.timestamp) + BALLOT_LIFETIME;
        _ballots[market][msg.sender] = Ballot({roster: id, revision: listing.revision, expiry: expiry});
        emit Voted(market, msg.sender, id);

        // Effect: count.
        (, bytes20[] memory votes) = getVotes(market);
        uint256 count = 0;
        for (uint256 i = 0; i < votes.length; ++i) if (votes[i] == id) ++count;
        if (2 * count > votes.length) _adopt(market, id);
    }

    /// @notice Takes back the caller's vote, if it has one.
    function withdrawVote(address market) external {
        delete _ballots[market][msg.sender];
        emit Voted(market, msg.sender, 0);
    }

    /// @notice Names the caller's server. It's listed while the caller is a member.
    /// @dev Requirements:
    /// - The market is listed.
    /// @param url at most 256 bytes, or empty for none
    function setServer(address market, string calldata url) external {
        Listing storage listing = listings[market];
        if (_contains(_getRoster(listing.roster).members, msg.sender)) ++listing.version;
        _setServer(market, msg.sender, url);
    }

    /// @notice A listed market's entry with what it refers to, all from one block.
    /// @return listing see {Listing}
    /// @return roster the current one
    /// @return voters those who decide on the next roster
    /// @return urls the server of each of the roster's members, or an empty string
    function getListing(
        address market
    )
        external
        view
        returns (Listing memory listing, Roster memory roster, address[] memory voters, string[] memory urls)
    {
        listing = listings[market];
        roster = _getRoster(listing.roster);
        voters = _getVoters(listings[market]);

        urls = new string[](roster.members.length);
        for (uint256 i = 0; i < urls.length; ++i) urls[i] = servers[market][roster.members[i]];
    }

    /// @notice Stores a document for good. Storing it again changes nothing.
    /// @param document shorter than the chain's limit for a contract's code
    /// @return id the first 160 bits of its SHA-256
    function publish(bytes memory document) public returns (bytes20 id) {
        id = bytes20(sha256(document));
        if (_documents[id] == address(0)) _documents[id] = address(new Document(document));
    }

    /// @notice A published document.
    function getDocument(bytes20 id) public view returns (bytes memory) {
        return abi.decode(_getHolder(id).code, (bytes));
    }

    /// @notice The votes that count now in a listed market.
    /// @return voters those who decide on the next roster
    /// @return votes the ID of the roster that each has voted for, or zero
    function getVotes(address market) public view returns (address[] memory voters, bytes20[] memory votes) {
        Listing storage listing = listings[market];
        voters = _getVoters(listing);

        votes = new bytes20[](voters.length);
        for (uint256 i = 0; i < voters.length; ++i) {
            Ballot storage ballot = _ballots[market][voters[i]];
            if (ballot.revision == listing.revision && block.timestamp < ballot.expiry) votes[i] = ballot.roster;
        }
    }

    function _publishRoster(Roster calldata roster) private returns (bytes20) {
        for (uint256 i = 0; i < roster.amendments.length; ++i) _getHolder(roster.amendments[i]);
        return publish(abi.encode(roster));
    }

    function _adopt(address market, bytes20 roster) private {
        Listing storage listing = listings[market];
        listing.roster = roster;
        ++listing.revision;
        ++listing.version;
        if (_getVotingFounders(roster).length >= HANDOVER_VOTERS) delete listing.launcher;
        emit RosterAdopted(market, roster, listing.revision);
    }

    function _setServer(address market, address account, string calldata url) private {
        if (bytes(url).length > MAX_URL_BYTES) revert UrlTooLong(bytes(url).length, MAX_URL_BYTES);
        servers[market][account] = url;
        emit ServerSet(market, account, url);
    }

    function _getHolder(bytes20 id) private view returns (address holder) {
        holder = _documents[id];
        if (holder == address(0)) revert UnknownDocument(id);
    }

    function _getRoster(bytes20 id) private view returns (Roster memory) {
        return abi.decode(getDocument(id), (Roster));
    }

    function _getVoters(Listing storage listing) private view returns (address[] memory voters) {
        if (listing.launcher == address(0)) return _getVotingFounders(listing.roster);

        voters = new address[](1);
        voters[0] = listing.launcher;
    }

    /// @dev No name and no account has two votes.
    function _getVotingFounders(bytes20 roster) private view returns (address[] memory voters) {
        Founder[] memory founders = _getRoster(roster).founders;
        voters = new address[](founders.length);

        uint256 count = 0;
        for (uint256 i = 0; i < founders.length; ++i)
            if (!_isRepeated(founders, i)) voters[count++] = founders[i].provider;

        // Shortens the array.
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            mstore(voters, count)
        }
    }

    function _isRepeated(Founder[] memory founders, uint256 index) private pure returns (bool) {
        Founder memory founder = founders[index];
        bytes32 name = keccak256(bytes(founder.name));
        for (uint256 i = 0; i < index; ++i) {
            if (founders[i].provider == founder.provider || keccak256(bytes(founders[i].name)) == name) return true;
        }
        return false;
    }

    function _contains(address[] memory accounts, address account) private pure returns (bool) {
        for (uint256 i = 0; i < accounts.length; ++i) if (accounts[i] == account) return true;
        return false;
    }

    /// @dev The address that CREATE gives: the hash of the RLP list of creator and nonce. No library does this here,
    /// since an update to it would move the directory's address.
    function _computeAddress(address creator, uint64 nonce) private pure returns (address) {
        // Each cast keeps the lowest byte, or a length below 31.
        bytes memory number;
        for (uint64 rest = nonce; rest != 0; rest >>= 8) number = abi.encodePacked(uint8(rest), number);
        if (nonce == 0 || nonce >= 0x80) number = abi.encodePacked(uint8(0x80 + number.length), number);

        bytes memory items = abi.encodePacked(uint8(0x94), creator, number);
        return address(uint160(uint256(keccak256(abi.encodePacked(uint8(0xc0 + items.length), items)))));
    }
}

/// @title A document, kept as a contract's code
/// @dev Code costs less per byte than storage. The ABI encoding starts with a zero byte, STOP, so none of it can run.
contract Document {
    constructor(bytes memory document) {
        bytes memory code = abi.encode(document);
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            return(add(code, 0x20), mload(code))
        }
    }
}
