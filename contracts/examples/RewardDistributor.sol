// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {MerkleProof} from "@openzeppelin/contracts/utils/cryptography/MerkleProof.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {IJobMarket} from "../interfaces/IJobMarket.sol";
import {JobStatus, Request, Terms} from "../types/Job.sol";
import {ResultKeys} from "./ResultKeys.sol";

/// @title Rewards by a list that several providers computed
/// @notice People claim what a Merkle root says they earned so far. The root comes from a settled job, and from nowhere else: no key sets
/// it. The sponsor says which program and data count, providers named at deployment run them, anybody may bring the result. Until it
/// counts anybody may object with a bond, and then a second job decides, run by other providers. Guide: docs/integrate/rewards.md.
/// @dev What is believed: fewer than `quorum` of the named providers are dishonest, and the sponsor's data. A result can be brought only
/// with the package key, so everybody can read program and data before the root counts, and claim by the root before.
///
/// The tree is that of OpenZeppelin's `StandardMerkleTree` with leaves `["address", "uint256"]`: account, and all it ever earned. A result
/// has 64 bytes: root, and the sum of all amounts.
///
/// Warning: a token's transfer fees come out of the surplus, the balance beyond rewards and bonds. Without a surplus such a transfer fails
/// until somebody sends this contract the fee. If balances shrink, the last accounts to claim bear the loss.
contract RewardDistributor {
    using SafeERC20 for IERC20;

    /// @notice What holds for good.
    /// @param market where jobs are settled
    /// @param token of rewards and bonds
    /// @param sponsor says which program and data count, and gets back what nobody is owed: best a contract of many
    /// @param quorum equal answers that a job needs at least
    /// @param objectionTime between a result and the moment when it counts, seconds
    /// @param decisionTime for the second job after an objection, seconds
    /// @param claimTime after the last root, seconds; then the sponsor may take back what nobody claimed
    /// @param bond of an objection, base units: more than a job costs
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

    /// @notice What a job that was open here was about, and who could vote in it.
    /// @param contentHash of program and data
    /// @param requester who paid for the job
    /// @param voters seats and spares, bit `i` for provider `i` of the constructor
    struct Panel {
        bytes32 contentHash;
        address requester;
        uint96 voters;
    }

    /// @notice A result that does not count yet.
    /// @param jobId the job that it is from
    /// @param root of the tree; zero when nothing is proposed
    /// @param total of all amounts, base units
    /// @param countsFrom end of the time for objections, unix s
    /// @param objector who objected; zero for nobody, and again once a second job confirmed the result
    /// @param decideBy after it an objection that no job has answered stands, unix s
    struct Proposal {
        bytes32 jobId;
        bytes32 root;
        uint256 total;
        uint40 countsFrom;
        address objector;
        uint40 decideBy;
    }

    /// @dev As many as {Panel-voters} has bits.
    uint256 private constant MAX_PROVIDERS = 96;

    /// @notice Where jobs are settled.
    IJobMarket public immutable market;
    /// @notice Token of rewards and bonds.
    IERC20 public immutable token;
    /// @notice Who says which program and data count.
    address public immutable sponsor;
    /// @notice Equal answers that a job needs at least.
    uint8 public immutable quorum;
    /// @notice Seconds between a result and the moment when it counts.
    uint32 public immutable objectionTime;
    /// @notice Seconds for the second job after an objection.
    uint32 public immutable decisionTime;
    /// @notice Seconds after the last root until the sponsor may take back what nobody claimed.
    uint32 public immutable claimTime;
    /// @notice Bond of an objection, base units.
    uint96 public immutable bond;
    /// @notice Most seats and spares that a job may have together. The other providers have to be able to answer an objection.
    uint256 public immutable maxVoters;

    /// @notice Place of a provider in the list of the constructor, from 1; zero for everybody else.
    mapping(address provider => uint256 number) public numberOf;
    /// @notice Jobs that were open here with a panel that counts.
    mapping(bytes32 jobId => Panel panel) public panelOf;
    /// @notice `contentHash` of the program and data that the next root has to come from; zero for none.
    bytes32 public agreedContent;
    /// @notice The result that waits until it counts.
    Proposal public proposal;
    /// @notice By which people claim.
    bytes32 public root;
    /// @notice All that the root promises, base units, with what was paid.
    uint256 public total;
    /// @notice All that was claimed, base units.
    uint256 public paid;
    /// @notice From this time on the sponsor may take back what nobody claimed, unix s.
    uint256 public claimableUntil;
    /// @notice What an account has claimed, base units.
    mapping(address account => uint256 amount) public claimedBy;
    /// @notice Bonds that an account may withdraw, base units.
    mapping(address account => uint256 amount) public bondOf;
    /// @notice All bonds that are here, base units: nobody's reward.
    uint256 public bonds;

    /// @notice The sponsor has said which program and data count.
    /// @param contentHash of the request, zero for none
    event ContentAgreed(bytes32 contentHash);
    /// @notice A job is open with a panel that counts.
    /// @param jobId the job
    /// @param contentHash of program and data
    event JobRegistered(bytes32 indexed jobId, bytes32 indexed contentHash);
    /// @notice A result has come. Program and data can be read with the key, and checked until it counts.
    /// @param jobId the job
    /// @param root of the tree
    /// @param total of all amounts, base units
    /// @param packageKey opens program and data
    /// @param countsFrom unix s
    event RootProposed(bytes32 indexed jobId, bytes32 root, uint256 total, bytes32 packageKey, uint40 countsFrom);
    /// @notice Somebody objects: a second job has to confirm the result.
    /// @param jobId the job
    /// @param objector who put up the bond
    /// @param decideBy unix s
    event Objected(bytes32 indexed jobId, address indexed objector, uint40 decideBy);
    /// @notice Other providers found the same.
    /// @param jobId the job
    /// @param confirmedBy the second job
    event RootConfirmed(bytes32 indexed jobId, bytes32 indexed confirmedBy);
    /// @notice A result will never count.
    /// @param jobId the job
    event RootDropped(bytes32 indexed jobId);
    /// @notice People claim by this root from now on.
    /// @param jobId the job that found it
    /// @param root of the tree
    /// @param total of all amounts, base units
    event RootSet(bytes32 indexed jobId, bytes32 root, uint256 total);
    /// @notice A reward is paid.
    /// @param account who got it
    /// @param amount base units
    event Claimed(address indexed account, uint256 amount);
    /// @notice The sponsor has taken back what nobody is owed.
    /// @param amount base units
    event TakenBack(uint256 amount);

    /// @notice Every job needs `quorum` voters, at least 2, and the second one others than the first; no provider counts twice.
    /// @param providers how many were named
    /// @param quorum of the rules
    error BadProviders(uint256 providers, uint8 quorum);
    /// @notice Only the sponsor may do this.
    /// @param caller who called
    error NotSponsor(address caller);
    /// @notice The job is not open: its panel can no longer be known.
    /// @param jobId the job
    /// @param status of the job
    error JobNotOpen(bytes32 jobId, JobStatus status);
    /// @notice Somebody could vote who isn't among the providers that count.
    /// @param jobId the job
    /// @param provider who it is
    error StrangerOnPanel(bytes32 jobId, address provider);
    /// @notice Fewer equal answers are enough for the job than for a root.
    /// @param jobId the job
    /// @param found quorum of the job
    /// @param required by the rules
    error QuorumTooSmall(bytes32 jobId, uint8 found, uint8 required);
    /// @notice The job leaves too few providers for a second job, so nobody could answer an objection to it.
    /// @param jobId the job
    /// @param found its seats and spares
    /// @param allowed {maxVoters}
    error PanelTooLarge(bytes32 jobId, uint256 found, uint256 allowed);
    /// @notice The job isn't about the program and data that count, or was not registered while it was open.
    /// @param jobId the job
    /// @param found `contentHash` of the job, zero if it was not registered
    /// @param required `contentHash` that counts
    error OtherContent(bytes32 jobId, bytes32 found, bytes32 required);
    /// @notice This is not the accepted result of the job, not with this key, or no root with its total.
    /// @param jobId the job
    error NotTheResult(bytes32 jobId);
    /// @notice Amounts are all that was ever earned, so their sum never falls.
    /// @param found sum of the result, base units
    /// @param required sum that was promised before, base units
    error TotalFalls(uint256 found, uint256 required);
    /// @notice There is too little money here for all that is promised.
    /// @param found base units
    /// @param required base units
    error NotFunded(uint256 found, uint256 required);
    /// @notice Another result waits until it counts, or is decided on.
    /// @param jobId the job that it is from
    error ProposalWaits(bytes32 jobId);
    /// @notice No such result waits, or nobody objects to it.
    /// @param jobId the job that was named, zero for any
    error NothingToDecide(bytes32 jobId);
    /// @notice Somebody has objected, or the time for it is over.
    /// @param jobId the job
    /// @param countsFrom end of the time for objections, unix s
    error NoObjection(bytes32 jobId, uint40 countsFrom);
    /// @notice A provider could vote in both jobs: others have to decide.
    /// @param first job
    /// @param second job
    error SameProviders(bytes32 first, bytes32 second);
    /// @notice The time for objections or for the second job isn't over.
    /// @param until unix s
    error TooEarly(uint40 until);
    /// @notice The account has claimed all of it.
    /// @param account that was named
    /// @param claimed base units
    error NothingToClaim(address account, uint256 claimed);
    /// @notice The list doesn't say that the account earned this amount. A new root needs a new proof.
    /// @param account that was named
    /// @param amount that was named, base units
    error NotInTheList(address account, uint256 amount);
    /// @notice The list's total is paid out, because others claimed more than it gives them. A list with a higher total pays the rest.
    /// @param found base units that are left
    /// @param required base units
    error TotalExceeded(uint256 found, uint256 required);
    /// @notice The token moved another amount than it was told to, and the surplus doesn't cover the difference.
    /// @param found base units
    /// @param required base units
    error UnexpectedTransfer(uint256 found, uint256 required);

    /// @param rules that hold for good
    /// @param providers whose answers count, independent of each other: the seats and spares of a job, plus the quorum, plus one. Twice the
    /// quorum is the minimum, and then a single absent provider leaves an objection unanswered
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
        // One more than a quorum stays out, or whoever picks the panel could leave a quorum of which one is absent.
        maxVoters = Math.max(rules.quorum, providers.length - rules.quorum - 1);
    }

    // The root

    /// @notice Says which program and data the next root has to come from. A result that waits is dropped: this corrects a wrong list, and
    /// the next month's has to wait for it.
    /// @dev Requirements: the caller is the sponsor.
    /// @param contentHash of the request; zero for none
    function agreeOn(bytes32 contentHash) external {
        // Check:
        _requireSponsor();
        // Effect:
        if (proposal.root != 0) _drop();
        agreedContent = contentHash;
        emit ContentAgreed({contentHash: contentHash});
    }

    /// @notice Notes who votes in a job. Anybody may call, and has to while the job is open: a settled one has forgotten its panel.
    /// @dev Requirements: the job is open, with these terms; only named providers can vote; the quorum is that of the rules, or more; it has
    /// at most {maxVoters} seats and spares.
    /// @param request of the job
    /// @param terms of the job, from `JobOpened`
    function register(Request calldata request, Terms calldata terms) external {
        // Check:
        bytes32 jobId = market.jobIdOf(request);
        (JobStatus status, , ) = market.statusOf(jobId, terms); // fails for terms that are not those of an open job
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

    /// @notice Brings the result of a settled job. It counts once the time for objections is over. Anybody may call.
    /// @dev Requirements: no other result waits; the job was registered, and is about the program and data that the sponsor agreed on; it is
    /// the accepted result; the sum of all amounts does not fall; the money for all of it is here.
    ///
    /// Warning: the package key lets everybody read program and data, for ever. That's the point.
    /// @param jobId the job
    /// @param packageKey of the job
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

    /// @notice Objects to the result that waits. A second job has to confirm it, or it never counts. That catches wrong computing, not a
    /// wrong or withheld list: the second job computes from the same list. The bond has to be approved for this contract, and is lost to
    /// whoever pays for a job that confirms the result.
    /// @dev Requirements: this result waits, its time for objections isn't over, nobody has objected, and all of the bond arrives, or the
    /// surplus covers the token's fee.
    /// @param jobId the job that the result is from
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

    /// @notice Answers an objection by the result of a second job. Equal results: the bond goes to who paid for the second job. Else the
    /// first result is dropped and the bond returned; the second may be proposed like any other. Anybody may call.
    /// @dev Requirements: somebody objects; the second job was registered, is about the same program and data, under the same key, and
    /// nobody could vote in both; it is the accepted result.
    /// @param jobId the second job
    /// @param packageKey of both jobs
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

    /// @notice Ends the wait: the result counts, or is dropped if no second job has answered an objection in time. Anybody may call.
    /// @dev Requirements: a result waits, and its time is over.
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

    // Money

    /// @notice Pays what an account has earned and not claimed, as far as the list's total reaches. The rest stays claimable under a later
    /// list. Anybody may call.
    /// @dev Requirements: the list says so; something is left to claim.
    /// @param account who is paid
    /// @param amount all that it ever earned, as the list says, base units
    /// @param proof of the leaf
    function claim(address account, uint256 amount, bytes32[] calldata proof) external {
        // Check:
        uint256 claimed = claimedBy[account];
        if (amount <= claimed) revert NothingToClaim(account, claimed);
        // Hashed twice, so that no inner node of the tree passes for a leaf.
        bytes32 leaf = keccak256(bytes.concat(keccak256(abi.encode(account, amount))));
        if (!MerkleProof.verifyCalldata(proof, root, leaf)) revert NotInTheList(account, amount);
        // The total runs out early if this list gives somebody less than they claimed by an earlier one.
        uint256 due = Math.min(amount - claimed, total - paid);
        if (due == 0) revert TotalExceeded(0, amount - claimed);
        // Effect:
        claimedBy[account] = claimed + due;
        paid += due;
        emit Claimed({account: account, amount: due});
        // Interaction:
        _send(account, due);
    }

    /// @notice Returns to the sponsor what nobody is owed. Once the time to claim is over, that's what nobody claimed, too. People whom a
    /// later list names with what they earned before may still claim it then.
    /// @dev Requirements: the caller is the sponsor.
    function takeBack() external {
        takeBackUpTo(type(uint256).max);
    }

    /// @notice As {takeBack}, but at most `limit`. For a token that charges the sender: what stays here pays the fee.
    /// @dev Requirements: the caller is the sponsor.
    /// @param limit base units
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

    /// @notice Pays the caller the bonds that it got back or won.
    function withdrawBond() external {
        // Effect:
        uint256 amount = bondOf[msg.sender];
        delete bondOf[msg.sender];
        bonds -= amount;
        // Interaction:
        _send(msg.sender, amount);
    }

    /// @dev Gives the bond of an open objection back, and forgets the result with its job: it cannot be proposed again.
    function _drop() private {
        if (proposal.objector != address(0)) bondOf[proposal.objector] += bond;
        emit RootDropped({jobId: proposal.jobId});
        delete panelOf[proposal.jobId];
        delete proposal;
    }

    /// @dev Sends tokens out. A fee on top may come out of the surplus, never out of somebody's reward or bond.
    function _send(address to, uint256 amount) private {
        // Or anybody could spend the surplus on fees for empty transfers.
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

    /// @dev Rewards that may still be claimed, by the root or by the result that waits.
    function _owed() private view returns (uint256) {
        return Math.max(total, proposal.total) - paid;
    }

    function _requireSponsor() private view {
        if (msg.sender != sponsor) revert NotSponsor(msg.sender);
    }

    /// @dev What is here for rewards. Whoever adds money just sends it.
    function _funds() private view returns (uint256) {
        return Math.saturatingSub(token.balanceOf(address(this)), bonds);
    }

    /// @dev Root and total that a registered job found from some content.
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
