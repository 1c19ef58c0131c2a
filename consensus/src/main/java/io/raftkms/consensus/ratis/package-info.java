/**
 * The integration with Apache Ratis: the Raft port and its checks, the appender to the followers, memberships,
 * settings, snapshots and the state machine. {@code consensus.cluster} assembles these parts, and
 * {@code consensus.peer} shares the classes for ports and callers.
 *
 * <p>Some classes guard against the behavior of Ratis 3.3 itself. The tables below list every guard, the problem that
 * it prevents, and the change in Ratis that would make it unnecessary. Class names without a package belong to
 * {@code ratis-server}. Guards that use private members, thread names or stack frames of Ratis are marked with *; they
 * have to be checked with every new version of Ratis. Two of them write a final field, through {@code FinalField}.
 *
 * <table>
 *   <caption>Raft votes</caption>
 *   <tr><th>guard<th>what Ratis 3.3 does<th>what would replace the guard
 *   <tr><td>{@code MemberThreads.otherElectionWrites} *: names of the threads of {@code LeaderElection}, stack frames
 *       {@code askForVotes} and {@code waitForResults}<td>{@code LeaderElection.askForVotes} writes a candidate's
 *       vote for itself ({@code ServerState.initElection}) under the monitor of {@code LeaderElection.ServerInterface},
 *       not of {@code RaftServerImpl}, and nothing waits for an election that was shut down. An old election can
 *       overwrite the vote file with an older vote<td>{@code initElection} runs under the monitor of
 *       {@code RaftServerImpl} and checks there that its election is the current one
 *   <tr><td>{@code SerialVoteFile} *: fields {@code RaftStorageImpl.metaFile} and {@code MetaFile.ref}<td>that election
 *       and another thread can write {@code raft-meta.tmp} at the same time
 *       <td>{@code RaftStorageMetadataFileImpl.persist} is synchronized
 *   <tr><td>{@code StorageStart}, and the {@code requireLoaded} methods<td>a starting Ratis takes a failed listing or
 *       {@code stat} for a missing or empty file, and starts without its votes, log or membership
 *       <td>these failures end the start
 *   <tr><td>{@code VoteDirectoryFsync} (consensus.storage), {@code DurableVoteRpc}
 *       <td>{@code AtomicFileOutputStream.close}, with which {@code RaftStorageMetadataFileImpl} writes term and vote,
 *       renames the file without an fsync of its directory. After a power failure the older vote can reappear
 *       <td>{@code close} fsyncs the directory
 *   <tr><td>{@code MemberThreads.isElectionRunning} and {@code isElectionStarting} *: the method name
 *       {@code changeToCandidate}; {@code DivisionWatch}<td>if {@code LeaderElection.runImpl}
 *       ends with an exception, for example because the vote could not be written, the server stays a candidate without
 *       an election <td>the server becomes a follower again, or reports the failure to the state machine
 *   <tr><td>{@code GroupLog.MissedVoters} *: {@code RaftServerImpl.getState}, {@code ServerState.updateConfiguration}
 *       <td>{@code VoteContext.checkConf} refuses a candidate that is not in the voter's own configuration. If a voter
 *       was unreachable while the candidate was added, and its vote is needed, no leader can be elected<td>the voter
 *       checks only the term and the log, as Raft specifies; the candidate counts votes using its own configuration
 *   <tr><td>{@code LeadershipTransfer.request} (consensus.cluster)<td>if the call to the successor has failed by the
 *       time {@code TransferLeadership.start} looks at it, or the successor has no appender, the request is answered
 *       but stays pending without a timeout. The leader refuses every write from then on<td>{@code start} clears the
 *       pending request
 *   <tr><td>{@code RaftConnections.whyNoCandidate}<td>if the successor refuses later than that,
 *       {@code TransferLeadership} refuses writes until its timeout<td>a refusal ends the transfer
 *   <tr><td>{@code ElectionTimeoutMax} *: final field {@code DivisionPropertiesImpl.rpcTimeoutMax}
 *       <td>the timeout does not grow when elections fail, and the longer first timeout ends before members that have
 *       just started can commit an entry
 *       ({@code RaftServerImpl.setFirstElection})<td>Ratis backs off by itself, or
 *       {@code raft.server.rpc.timeout.max} can be changed while the server runs
 *   <tr><td>{@code LeaderDisconnect} *: {@code RaftServerImpl.changeToCandidate}<td>{@code FollowerState} ignores a
 *       closed connection, and sleeps for a whole new timeout if a message arrived during its last sleep<td>it sleeps
 *       only until one timeout after the last message
 *   <tr><td>{@code StepDownWait} *: the order in which {@code RaftServerProxy} and {@code RaftServerImpl} read a
 *       setting<td>one setting is both the longest pause of a leader, and its wait after it has lost its majority
 *       <td>two settings
 * </table>
 *
 * <table>
 *   <caption>Entries and memberships</caption>
 *   <tr><th>guard<th>what Ratis 3.3 does<th>what would replace the guard
 *   <tr><td>{@code RaftGate.CommitBoundInterceptor}<td>{@code ServerImplUtils.effectiveCommitIndex} uses 0 as the
 *       previous index if a message names none, so a heartbeat commits an entry 0 that its leader may not have<td>it
 *       uses -1
 *   <tr><td>{@code RaftGate.OneAtATimeInterceptor}<td>{@code RaftServerImpl.appendEntriesAsync} checks the term under
 *       its monitor and appends the entries after leaving it. A vote in between promises a log without them<td>the
 *       entries are handed to the log under the monitor
 *   <tr><td>{@code DurableLog} *: field {@code SegmentedRaftLog.fileLogWorker} and final field
 *       {@code SegmentedRaftLogWorker.flushIndex}<td>a truncation lowers the flush index only when its task has run.
 *       Until then the new entries count as fsynced, for the leader's majority and for every member's commit index
 *       <td>{@code SegmentedRaftLog.getFlushIndex} excludes the entries that a queued truncation removes
 *   <tr><td>{@code FsyncedReplies}<td>{@code SegmentedRaftLog.appendImpl} does not wait for entries that the log
 *       already has, so a follower acknowledges entries that are sent again before it has fsynced them<td>the reply
 *       waits for the fsync of every entry that it acknowledges
 *   <tr><td>{@code FollowerAppender.refused} and {@code resendIfUnacknowledged}<td>only a successful reply to entries
 *       raises the match index, and {@code RaftServerImpl.checkInconsistentAppendEntries} refuses entries that the
 *       follower has committed. After a lost reply, the match index stays behind until the next entry<td>the reply to a
 *       heartbeat acknowledges the previous entry once it is fsynced
 *   <tr><td>{@code FollowerAppender.wouldSendWithoutPrevious}<td>{@code LogAppender.shouldInstallSnapshot} lets entries
 *       go without a previous entry if the follower's snapshot ends there, and {@code FollowerInfoImpl} begins with a
 *       snapshot index of 0. A follower's entry 0 then stays unchecked<td>that index begins at -1
 *   <tr><td>{@code JoiningVoter} *: {@code RaftServerImpl.lifeCycle}, {@code setRole}, {@code changeToFollower}
 *       <td>a member that is being added casts no Raft vote, although the joint membership needs it<td>a listener or a
 *       starting server answers a candidate whose membership lists it as a voter
 *   <tr><td>{@code RaftGate.ListenerTimer} *, {@code MemberThreads.timers} *: names of the threads of
 *       {@code FollowerState}<td>{@code ServerState.updateConfiguration} makes a listener a follower and waits, under
 *       the monitor of {@code RaftServerImpl}, for its {@code FollowerState} to end. That thread may be waiting for the
 *       same monitor <td>it returns the future of {@code changeToFollowerAndPersistMetadata}, and the caller waits
 *       outside the monitor
 *   <tr><td>{@code RaftGate.GroupInterceptor}, {@code KnownGroups}, {@code GroupLog.GroupRedelivery}
 *       <td>{@code SnapshotInstallationHandler.installSnapshotImpl} uses the configuration in a request even if it
 *       refuses the snapshot, and even if the request has an old term. {@code ServerState.updateConfiguration} drops
 *       every configuration at or after the first entry of a message, even if the log has all of them;
 *       {@code RaftServerImpl.notifyTruncatedLogEntry} also drops a configuration that has just replaced a truncated
 *       entry<td>the configuration of a refused snapshot is ignored, and after each append the configuration is the
 *       newest one in the log
 *   <tr><td>{@code GroupChanges} (consensus.cluster) adds a voter in one step and refuses changes while a listener is
 *       unreachable<td>{@code LeaderStateImpl.checkStaging} marks only voters as caught up, so that each later change
 *       waits for every listener<td>listeners are marked as well
 * </table>
 *
 * <table>
 *   <caption>Disk, network and process</caption>
 *   <tr><th>guard<th>what Ratis 3.3 does<th>what would replace the guard
 *   <tr><td>{@code LogTasks} *: names of the task timers of {@code SegmentedRaftLogWorker}; {@code LogDirectory}
 *       (consensus.storage)<td>it never fsyncs the directory of the segments, cuts a closed segment before it renames
 *       it, and ignores a failed purge or truncation<td>it fsyncs the directory, reports each failure, and opens a log
 *       whose purge or truncation was interrupted
 *   <tr><td>{@code LedgerStateMachine.pause}, {@code LedgerSnapshots.getSnapshotDir}<td>{@code SnapshotManager} replaces
 *       the snapshot directory in two renames without an fsync, and the log is purged afterward<td>it durably adds the
 *       received files to the directory
 *   <tr><td>{@code LedgerStateMachine.prepareInstallation} and {@code dropConflictingEntries}
 *       <td>{@code SegmentedRaftLog.onSnapshotInstalled} discards the queued tasks, and keeps entries that contradict
 *       the snapshot. It also keeps later entries, but continues to write at the snapshot's end<td>it waits for the
 *       tasks, drops a log that contradicts the snapshot, and only commits a log that contains it
 *   <tr><td>{@code LedgerStateMachine.getLatestSnapshot}<td>{@code SegmentedRaftLog.purgeImpl} raises the commit index
 *       to the newest snapshot, also to one that is still being installed<td>a purge leaves the commit index alone
 *   <tr><td>{@code StorageStart} *: the file name {@code raft-meta.bootstrap}<td>until a membership is saved,
 *       {@code ServerState.initialize} fails if a failed write has left that file incomplete, or if the configured members
 *       have changed<td>the members that the caller passes replace the file
 *   <tr><td>{@code GroupRecord.closing}, {@code DivisionWatch.mayStillReport}<td>if {@code raft-meta.conf} cannot be
 *       written while an entry is applied, {@code StateMachineUpdater} closes the group and only logs the cause<td>it
 *       reports the failure to the state machine
 *   <tr><td>{@code GroupRecord.deliver}, {@code MembershipWrites}<td>if that write fails for a snapshot message,
 *       {@code SnapshotInstallationHandler} keeps using the membership, and leaves an incomplete file. It shares its
 *       temporary file with the applying thread<td>it reports the failure to the state machine, and
 *       {@code RaftStorageImpl.writeRaftConfiguration} is synchronized
 *   <tr><td>{@code GroupFile.followLog} (consensus.storage)<td>a snapshot carries the leader's newest membership,
 *       committed or not, and the follower saves it. {@code ConfigurationManager.addConfiguration} fails the start if
 *       the log has a different membership at that index<td>a snapshot carries the membership of its last entry
 *   <tr><td>{@code SnapshotInstallation} (consensus.storage)<td>{@code SnapshotInstallationHandler} saves the
 *       configuration after the snapshot. If the log ends before the snapshot, {@code SegmentedRaftLog.loadLogSegments}
 *       keeps the open segment, and every append fails<td>it saves the configuration first, and drops that segment
 *   <tr><td>{@code LedgerSnapshots.getLatestSnapshot}<td>{@code SimpleStateMachineStorage} lists the directory at
 *       every call until there is a snapshot, on a follower twice for each append<td>it remembers that there is none
 *   <tr><td>{@code RaftConnections.PeerChannels} *: the fields of type {@code ManagedChannel} in
 *       {@code GrpcServerProtocolClient} of {@code ratis-grpc}<td>nothing can keep the channels to other servers
 *       connected, probe them, or limit their reconnect back-off<td>a customizer for the channel builder, like
 *       {@code GrpcServices.Customizer} for the server
 *   <tr><td>{@code RaftGate}: endpoints without services<td>{@code GrpcServicesImpl} always opens its client and
 *       admin services<td>each of them can be switched off
 *   <tr><td>{@code InProcessSubmission} (consensus.cluster) calls the division itself
 *       <td>{@code RaftServer.submitClientRequestAsync} passes each request to another thread and waits for it
 *       <td>{@code RaftServer.Division} officially has this method
 *   <tr><td>{@code StalledLeader}<td>a leader commits only entries that are on its own disk, and keeps sending
 *       heartbeats no matter how long that disk hangs<td>a leader commits entries that a majority of the voters holds
 *       without counting the leader, or steps down
 *   <tr><td>{@code DivisionWatch}<td>after an error the group or its log is closed, and the process keeps running
 *       <td>each such closure is reported to the state machine
 *   <tr><td>{@code RunningRaft.neverExit} (consensus.cluster)<td>{@code GrpcServicesImpl} terminates the process if
 *       its port cannot be bound, and {@code ExitUtils} replaces the handler of uncaught exceptions<td>the start
 *       throws an exception
 *   <tr><td>{@code SerialFilter}<td>exceptions travel between members by Java serialization<td>they travel as
 *       protobuf
 * </table>
 */
package io.raftkms.consensus.ratis;
