// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {MerkleProof} from "@openzeppelin/contracts/utils/cryptography/MerkleProof.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {IJobMarket} from "../interfaces/IJobMarket.sol";
import {JobStatus, Request, Terms} from "../types/Job.sol";
import {ResultKeys} from "./ResultKeys.sol";

/// @title Example: Merkle rewards whose root comes from a job
/// @notice Accounts claim their cumulative rewards with a Merkle proof. No key can set the root, only a job's accepted
/// result:
/// 1. The sponsor fixes the program and data with `agreeOn`.
/// 2. Providers that were listed at deployment run them. `register` records the panel while the job is open.
/// 3. Anyone can `propose` the result, which starts the objection period.
/// 4. Anyone can `object` with a bond. A second job with other providers must then confirm the result (`decide`).
/// 5. `conclude` activates the root, and accounts `claim`.
///
/// Guide: docs/integrate/rewards.md.
/// @dev It trusts the sponsor's data, and that fewer than `quorum` of the listed providers collude. Proposing a result
/// publishes the package key. So everyone can check the program and data, and claim under the old root, before the new
/// one is active.
///
/// The tree is OpenZeppelin's `StandardMerkleTree` with leaves `["address", "uint256"]`: an account and its cumulative
/// reward. A result has 64 bytes: the root, and the sum of all amounts.
///
/// Warning: a token's transfer fees come out of the surplus, which is the balance beyond rewards and bonds. Without a
/// surplus, such a transfer fails until someone sends this contract the fee. If balances shrink, the last accounts to
/// claim bear the loss.
contract RewardDistributor {
    using SafeERC20 for IERC20;

    /// @notice The settings, which are fixed at deployment.
    /// @param market the job market
    /// @param token the ERC-20 token for rewards and bonds
    /// @param sponsor chooses the program and data, and can reclaim unowed funds. A multisig is best
    /// @param quorum the smallest quorum that a job may have
    /// @param objectionTime the objection period after a proposal, in seconds
    /// @param decisionTime the time for a second job after an objection, in seconds
    /// @param claimTime how long after the latest root the sponsor can reclaim unclaimed rewards, in seconds
    /// @param bond an objection's bond, in base units. It should exceed a job's cost
    struct Rules {
        IJobMarket market;
        IERC20 token;
        address sponsor;
        uint8 quorum;
        uint32 objectionTime;
        uint32 decisionTime;
        uint32 claimTime;
        uint96 bond;
    }

    /// @notice A registered job's content and voters.
    /// @param contentHash the hash of the program and data
    /// @param requester who paid for the job
    /// @param voters seats and spares, bit `i` for provider `i` of the constructor
    struct Panel {
        bytes32 contentHash;
        address requester;
        uint96 voters;
    }

    /// @notice A proposed root that isn't active yet.
    /// @param jobId the job that computed it
    /// @param root the Merkle root, or zero if there is no proposal
    /// @param total the sum of all amounts, in base units
    /// @param countsFrom the end of the objection period, in Unix seconds
    /// @param objector zero if nobody objected, or a second job confirmed the result
    /// @param decideBy when an unanswered objection succeeds, in Unix seconds. Zero if nobody objected
    struct Proposal {
        bytes32 jobId;
        bytes32 root;
        uint256 total;
        uint40 countsFrom;
        address objector;
        uint40 decideBy;
    }

    /// @dev The number of bits in {Panel-voters}.
    uint256 private constant MAX_PROVIDERS = 96;

    /// @notice The job market.
    IJobMarket public immutable market;
    /// @notice The ERC-20 token for rewards and bonds.
    IERC20 public immutable token;
    /// @notice The account that chooses the program and data.
    address public immutable sponsor;
    /// @notice The smallest quorum that a job may have.
    uint8 public immutable quorum;
    /// @notice The objection period after a proposal, in seconds.
    uint32 public immutable objectionTime;
    /// @notice The time for a second job after an objection, in seconds.
    uint32 public immutable decisionTime;
    /// @notice How long after the latest root the sponsor can reclaim unclaimed rewards, in seconds.
    uint32 public immutable claimTime;
    /// @notice An objection's bond, in base units.
    uint96 public immutable bond;
    /// @notice A job's maximum number of seats plus spares, which leaves enough other providers to answer an objection.
    uint256 public immutable maxVoters;

    /// @notice A provider's position in the constructor's list, starting at 1, or zero if it isn't listed.
    mapping(address provider => uint256 number) public numberOf;
    /// @notice The registered jobs.
    mapping(bytes32 jobId => Panel panel) public panelOf;
    /// @notice The `contentHash` of the program and data that the next root must come from, or zero for none.
    bytes32 public agreedContent;
    /// @notice The pending proposal, if any.
    Proposal public proposal;
    /// @notice The active Merkle root.
    bytes32 public root;
    /// @notice The sum of the active root's amounts, including what is already paid, in base units.
    uint256 public total;
    /// @notice The sum of all claims so far, in base units.
    uint256 public paid;
    /// @notice When the sponsor can reclaim unclaimed rewards, in Unix seconds.
    uint256 public claimableUntil;
    /// @notice What an account has claimed so far, in base units.
    mapping(address account => uint256 amount) public claimedBy;
    /// @notice The bonds that an account can withdraw, in base units.
    mapping(address account => uint256 amount) public bondOf;
    /// @notice The sum of all bonds held, which can't pay for rewards, in base units.
    uint256 public bonds;

    /// @notice The sponsor chose the program and data for the next root.
    /// @param contentHash the request's `contentHash`, or zero for none
    event ContentAgreed(bytes32 contentHash);
    /// @notice An open job with an eligible panel was registered.
    /// @param jobId the job
    /// @param contentHash the hash of the program and data
    event JobRegistered(bytes32 indexed jobId, bytes32 indexed contentHash);
    /// @notice A root was proposed. Anyone can decrypt its program and data, and check it during the objection period.
    /// @param jobId the job
    /// @param root the Merkle root
    /// @param total the sum of all amounts, in base units
    /// @param packageKey decrypts the program and data
    /// @param countsFrom the end of the objection period, in Unix seconds
    event RootProposed(bytes32 indexed jobId, bytes32 root, uint256 total, bytes32 packageKey, uint40 countsFrom);
    /// @notice Someone objected, so a second job must confirm the result.
    /// @param jobId the job
    /// @param objector who put up the bond
    /// @param decideBy when the objection succeeds if it's unanswered, in Unix seconds
    event Objected(bytes32 indexed jobId, address indexed objector, uint40 decideBy);
    /// @notice A second job confirmed the proposal.
    /// @param jobId the job
    /// @param confirmedBy the second job
    event RootConfirmed(bytes32 indexed jobId, bytes32 indexed confirmedBy);
    /// @notice A proposal was dropped.
    /// @param jobId the job
    event RootDropped(bytes32 indexed jobId);
    /// @notice A root became active.
    /// @param jobId the job that computed it
    /// @param root the Merkle root
    /// @param total the sum of all amounts, in base units
    event RootSet(bytes32 indexed jobId, bytes32 root, uint256 total);
    /// @notice A reward is paid.
    /// @param account the recipient
    /// @param amount in base units
    event Claimed(address indexed account, uint256 amount);
    /// @notice The sponsor reclaimed funds that aren't owed to anyone.
    /// @param amount in base units
    event TakenBack(uint256 amount);

    /// @notice The quorum must be at least 2, and the list must have between twice the quorum and 96 distinct
    /// providers.
    /// @param providers the list's length
    error BadProviders(uint256 providers, uint8 quorum);
    /// @notice Only the sponsor can make this call.
    error NotSponsor(address caller);
    /// @notice The job isn't open, so the market can't authenticate its panel.
    error JobNotOpen(bytes32 jobId, JobStatus status);
    /// @notice A seat or spare belongs to a provider that isn't listed.
    error StrangerOnPanel(bytes32 jobId, address provider);
    /// @notice The job's quorum is less than {quorum}.
    error QuorumTooSmall(bytes32 jobId, uint8 found, uint8 required);
    /// @notice The job leaves too few providers for a second job, so nobody could answer an objection to it.
    /// @param found its seats plus spares
    /// @param allowed {maxVoters}
    error PanelTooLarge(bytes32 jobId, uint256 found, uint256 allowed);
    /// @notice The job doesn't run the agreed program and data, or wasn't registered while it was open.
    /// @param found the job's `contentHash`, or zero if it isn't registered
    /// @param required {agreedContent}
    error OtherContent(bytes32 jobId, bytes32 found, bytes32 required);
    /// @notice The bytes and key don't match the job's accepted result, or the result isn't a nonzero root and a total.
    error NotTheResult(bytes32 jobId);
    /// @notice Rewards are cumulative, so their total can't decrease. Both values are in base units.
    error TotalFalls(uint256 found, uint256 required);
    /// @notice The contract's balance doesn't cover the unpaid rewards. Both values are in base units.
    error NotFunded(uint256 found, uint256 required);
    /// @notice The proposal from this job is still pending.
    error ProposalWaits(bytes32 jobId);
    /// @notice There is no such proposal, or it has no open objection.
    /// @param jobId the proposal's job as named by the call or stored, or zero
    error NothingToDecide(bytes32 jobId);
    /// @notice Someone has already objected, or the objection period is over.
    /// @param countsFrom the end of the objection period, in Unix seconds
    error NoObjection(bytes32 jobId, uint40 countsFrom);
    /// @notice A provider is a seat or spare in both jobs.
    error SameProviders(bytes32 first, bytes32 second);
    /// @notice The objection period, or the time for the second job, isn't over.
    /// @param until in Unix seconds
    error TooEarly(uint40 until);
    /// @notice The account has already claimed at least this amount.
    /// @param claimed in base units
    error NothingToClaim(address account, uint256 claimed);
    /// @notice The Merkle proof is invalid for this account and amount. Each new root needs a new proof.
    error NotInTheList(address account, uint256 amount);
    /// @notice The root's total is paid out, because others claimed more under an earlier root than this one gives
    /// them. A root with a higher total pays the rest. Both values are in base units.
    error TotalExceeded(uint256 found, uint256 required);
    /// @notice The token transferred a different amount than requested, and the surplus doesn't cover the difference.
    /// Both values are in base units.
    error UnexpectedTransfer(uint256 found, uint256 required);

    /// @param rules the settings
    /// @param providers independent providers whose votes count. List a job's seats and spares, plus the quorum, plus
    /// one. The minimum is twice the quorum, but then one absent provider leaves an objection unanswered
    constructor(Rules memory rules, address[] memory providers) {
        // Check:
        bool enough = rules.quorum >= 2 && providers.length >= 2 * uint256(rules.quorum);
        if (!enough || providers.length > MAX_PROVIDERS) revert BadProviders(providers.length, rules.quorum);

        // Effect:
        for (uint256 i; i < providers.length; ++i) {
            if (numberOf[providers[i]] != 0) revert BadProviders(providers.length, rules.quorum);
            numberOf[providers[i]] = i + 1;
        }
        (market, token, sponsor, quorum) = (rules.market, rules.token, rules.sponsor, rules.quorum);
        (objectionTime, decisionTime, claimTime) = (rules.objectionTime, rules.decisionTime, rules.claimTime);
        bond = rules.bond;
        // Keep a quorum plus one off the panel, if the list allows. Otherwise whoever picks the panel could leave
        // exactly a quorum for the second job, knowing that one of them is offline.
        maxVoters = Math.max(rules.quorum, providers.length - rules.quorum - 1);
    }

    // The root

    /// @notice Sets the program and data that the next root must come from. It drops a pending proposal, which lets the
    /// sponsor correct a wrong list. So only call it for the next period once the current proposal is concluded.
    /// @dev Requirements: the caller is the sponsor.
    /// @param contentHash the request's `contentHash`, or zero for none
    function agreeOn(bytes32 contentHash) external {
        // Check:
        _requireSponsor();

        // Effect:
        if (proposal.root != 0) _drop();
        agreedContent = contentHash;
        emit ContentAgreed({contentHash: contentHash});
    }

    /// @notice Records a job's content and voters. Anyone can call, but only while the job is open, because the market
    /// doesn't keep a settled job's terms.
    /// @dev Requirements: the job is open with these terms, its quorum is at least {quorum}, and it has at most
    /// {maxVoters} seats and spares, which are all listed.
    /// @param request the job's request
    /// @param terms the job's terms, from `JobOpened`
    function register(Request calldata request, Terms calldata terms) external {
        // Check:
        bytes32 jobId = market.jobIdOf(request);
        (JobStatus status, , ) = market.statusOf(jobId, terms); // reverts if an open job has other terms
        if (status == JobStatus.None || status > JobStatus.Settleable) revert JobNotOpen(jobId, status);
        if (terms.quorum < quorum) revert QuorumTooSmall(jobId, terms.quorum, quorum);
        uint256 count = uint256(terms.seats) + terms.spares;
        if (count > maxVoters) revert PanelTooLarge(jobId, count, maxVoters);
        uint96 voters;
        for (uint256 i; i < count; ++i) {
            uint256 number = numberOf[terms.places[i].provider];
            if (number == 0) revert StrangerOnPanel(jobId, terms.places[i].provider);
            voters |= uint96(1 << (number - 1)); // fits: at most 96 providers
        }

        // Effect:
        panelOf[jobId] = Panel({contentHash: request.contentHash, requester: request.requester, voters: voters});
        emit JobRegistered({jobId: jobId, contentHash: request.contentHash});
    }

    /// @notice Proposes a settled job's result as the next root, and starts the objection period. Anyone can call.
    /// @dev Requirements:
    /// - no other proposal is pending;
    /// - the job is registered, and runs the agreed program and data;
    /// - `result` is its accepted result;
    /// - the total doesn't decrease, and the contract's balance covers what is unpaid.
    ///
    /// Warning: the package key permanently makes the program and data public, so that anyone can check the root.
    /// @param jobId the job
    /// @param packageKey the key that encrypts the job's package
    /// @param result what the program returned
    function propose(bytes32 jobId, bytes32 packageKey, bytes calldata result) external {
        // Check:
        if (proposal.root != 0) revert ProposalWaits(proposal.jobId);
        (bytes32 newRoot, uint256 newTotal) = _read(jobId, agreedContent, packageKey, result);
        if (newTotal < total) revert TotalFalls(newTotal, total);
        uint256 funds = _funds();
        if (newTotal - paid > funds) revert NotFunded(funds, newTotal - paid);

        // Effect:
        uint40 countsFrom = uint40(block.timestamp + objectionTime);
        proposal = Proposal({
            jobId: jobId,
            root: newRoot,
            total: newTotal,
            countsFrom: countsFrom,
            objector: address(0),
            decideBy: 0
        });
        emit RootProposed({
            jobId: jobId,
            root: newRoot,
            total: newTotal,
            packageKey: packageKey,
            countsFrom: countsFrom
        });
    }

    /// @notice Objects to the pending proposal, which a second job must then confirm. That catches a wrong computation,
    /// but not wrong or incomplete data, since both jobs use the same. The caller must have approved this contract for
    /// {bond}. If the result is confirmed, the bond goes to the second job's requester.
    /// @dev Requirements: this job's proposal is in its objection period, and nobody has objected yet. The bond arrives
    /// in full, or the surplus covers the token's fee.
    /// @param jobId the proposal's job
    function object(bytes32 jobId) external {
        // Check:
        Proposal storage waiting = proposal;
        if (waiting.root == 0 || waiting.jobId != jobId) revert NothingToDecide(jobId);
        if (waiting.decideBy != 0 || block.timestamp >= waiting.countsFrom) {
            revert NoObjection(jobId, waiting.countsFrom);
        }

        // Effect:
        uint40 decideBy = uint40(block.timestamp + decisionTime);
        (waiting.objector, waiting.decideBy) = (msg.sender, decideBy);
        bonds += bond;
        emit Objected({jobId: jobId, objector: msg.sender, decideBy: decideBy});

        // Interaction:
        uint256 before = token.balanceOf(address(this));
        token.safeTransferFrom(msg.sender, address(this), bond);
        uint256 received = token.balanceOf(address(this)) - before;
        if (received != bond && !_isSolvent()) revert UnexpectedTransfer(received, bond);
    }

    /// @notice Resolves an objection with a second job's result. If the results match, the bond goes to the second
    /// job's requester. Otherwise the proposal is dropped and the bond returned, and the second result can be proposed.
    /// Anyone can call.
    /// @dev Requirements: an objection is open, and `result` is the second job's accepted result. That job is
    /// registered, runs the same program and data under the same key, and shares no seat or spare with the first.
    /// @param jobId the second job
    /// @param packageKey the package key of both jobs
    /// @param result what the program returned
    function decide(bytes32 jobId, bytes32 packageKey, bytes calldata result) external {
        // Check:
        Proposal memory first = proposal;
        if (first.objector == address(0)) revert NothingToDecide(first.jobId);
        Panel memory second = panelOf[jobId];
        if (second.voters & panelOf[first.jobId].voters != 0) revert SameProviders(first.jobId, jobId);
        (bytes32 otherRoot, uint256 otherTotal) = _read(jobId, agreedContent, packageKey, result);

        // Effect:
        if (otherRoot == first.root && otherTotal == first.total) {
            bondOf[second.requester] += bond;
            proposal.objector = address(0);
            emit RootConfirmed({jobId: first.jobId, confirmedBy: jobId});
        } else {
            _drop();
        }
    }

    /// @notice Activates the proposed root, or drops it if no second job answered an objection in time. Anyone can
    /// call.
    /// @dev Requirements: a proposal is pending, and its objection period is over, or with an open objection its
    /// `decideBy` has come.
    function conclude() external {
        // Check:
        Proposal memory waiting = proposal;
        if (waiting.root == 0) revert NothingToDecide(0);
        bool isDisputed = waiting.objector != address(0);
        uint40 until = isDisputed ? waiting.decideBy : waiting.countsFrom;
        if (block.timestamp < until) revert TooEarly(until);

        // Effect:
        if (isDisputed) return _drop();
        (root, total, claimableUntil) = (waiting.root, waiting.total, block.timestamp + claimTime);
        delete agreedContent;
        delete proposal;
        emit RootSet({jobId: waiting.jobId, root: waiting.root, total: waiting.total});
    }

    // Payments

    /// @notice Pays an account's unclaimed rewards, up to what is left of the root's total. Any remainder stays
    /// claimable under a later root. Anyone can call.
    /// @dev Requirements: the Merkle proof is valid, and something is left to claim.
    /// @param account who is paid
    /// @param amount its cumulative reward in the tree, in base units
    /// @param proof the leaf's Merkle proof
    function claim(address account, uint256 amount, bytes32[] calldata proof) external {
        // Check:
        uint256 claimed = claimedBy[account];
        if (amount <= claimed) revert NothingToClaim(account, claimed);
        // The leaf is hashed twice, so that an inner node can't pass for one.
        bytes32 leaf = keccak256(bytes.concat(keccak256(abi.encode(account, amount))));
        if (!MerkleProof.verifyCalldata(proof, root, leaf)) revert NotInTheList(account, amount);
        // The total runs out early if this root gives someone less than they claimed under an earlier one.
        uint256 due = Math.min(amount - claimed, total - paid);
        if (due == 0) revert TotalExceeded(0, amount - claimed);

        // Effect:
        claimedBy[account] = claimed + due;
        paid += due;
        emit Claimed({account: account, amount: due});

        // Interaction:
        _send(account, due);
    }

    /// @notice Returns unowed funds to the sponsor. From {claimableUntil} on, that includes unclaimed rewards, and the
    /// root is cleared. A later root can make those rewards claimable again.
    /// @dev Requirements: the caller is the sponsor.
    function takeBack() external {
        takeBackUpTo(type(uint256).max);
    }

    /// @notice Like {takeBack}, but returns at most `limit`. If the token charges the sender, what stays here pays the
    /// fee.
    /// @dev Requirements: the caller is the sponsor.
    /// @param limit in base units
    function takeBackUpTo(uint256 limit) public {
        // Check:
        _requireSponsor();

        // Effect:
        if (block.timestamp >= claimableUntil) (root, total) = (0, paid);
        (uint256 funds, uint256 owed) = (_funds(), _owed());
        if (funds < owed) revert NotFunded(funds, owed);
        uint256 amount = Math.min(funds - owed, limit);
        emit TakenBack({amount: amount});

        // Interaction:
        _send(sponsor, amount);
    }

    /// @notice Pays out the bonds that the caller got back or won.
    function withdrawBond() external {
        // Effect:
        uint256 amount = bondOf[msg.sender];
        delete bondOf[msg.sender];
        bonds -= amount;

        // Interaction:
        _send(msg.sender, amount);
    }

    /// @dev Drops the proposal, and returns any open objection's bond. It unregisters the job, so that its result can't
    /// be proposed again.
    function _drop() private {
        if (proposal.objector != address(0)) bondOf[proposal.objector] += bond;
        emit RootDropped({jobId: proposal.jobId});
        delete panelOf[proposal.jobId];
        delete proposal;
    }

    /// @dev Transfers tokens. A fee on top may come out of the surplus, but never out of rewards or bonds.
    function _send(address to, uint256 amount) private {
        // Otherwise anyone could drain the surplus through fees on empty transfers.
        if (amount == 0) return;
        uint256 before = token.balanceOf(address(this));
        token.safeTransfer(to, amount);
        uint256 sent = before - token.balanceOf(address(this));
        if (sent == amount) return;
        if (sent < amount || !_isSolvent()) revert UnexpectedTransfer(sent, amount);
    }

    /// @dev Whether every reward and every bond can be paid.
    function _isSolvent() private view returns (bool) {
        return token.balanceOf(address(this)) >= bonds + _owed();
    }

    /// @dev The rewards that are still unpaid under the active root or the pending proposal, whichever is more.
    function _owed() private view returns (uint256) {
        return Math.max(total, proposal.total) - paid;
    }

    function _requireSponsor() private view {
        if (msg.sender != sponsor) revert NotSponsor(msg.sender);
    }

    /// @dev The balance that is available for rewards. To add funds, transfer tokens to this contract.
    function _funds() private view returns (uint256) {
        return Math.saturatingSub(token.balanceOf(address(this)), bonds);
    }

    /// @dev Verifies a registered job's content and result, and decodes the root and total.
    function _read(
        bytes32 jobId,
        bytes32 contentHash,
        bytes32 packageKey,
        bytes calldata result
    ) private view returns (bytes32 found, uint256 sum) {
        bytes32 content = panelOf[jobId].contentHash;
        if (content == 0 || content != contentHash) revert OtherContent(jobId, content, contentHash);
        if (!market.verifyResult(jobId, ResultKeys.resultKeyOf(packageKey, jobId), result)) revert NotTheResult(jobId);
        if (result.length != 64) revert NotTheResult(jobId);
        (found, sum) = abi.decode(result, (bytes32, uint256));
        if (found == 0) revert NotTheResult(jobId);
    }
}
