import type { Notice } from '../core/model/notice.ts'

/** The service through which a platform announces interruptions to one machine. Each call has its own time limit. */
export interface NoticeSource {
  /** Returns all notices of this machine. Throws if the answer is not certain. */
  read(stopped: AbortSignal): Promise<Notice[]>
  /** Lets the event start now. A repeated call does no harm. */
  approve(id: string, stopped: AbortSignal): Promise<void>
}
